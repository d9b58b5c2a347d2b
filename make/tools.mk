# What other targets need first.

.PHONY: servers test-packages test-tools linters main-bundle test-bundle quick-program quick-programs quick-lab

## unpacks Prometheus, Alertmanager, blackbox_exporter and nginx
servers:
	@Tests/Support/unpack-servers.sh .build-servers

# Ubuntu's Chromium is a snap, which cannot use the tests' temporary directories.
INSTALL_BROWSER = ! grep -qsw ubuntu /etc/os-release && ($(call require,chromium)) && [ -x /usr/bin/chromium ]

test-tools: servers test-packages

test-packages:
	@$(call require,$(TEST_PACKAGES))
	@[ -x /usr/bin/chromium ] || { $(INSTALL_BROWSER); } || \
		{ echo "/usr/bin/chromium is missing, so the tests of the status page cannot run." >&2; [ "$$QUORUM_STRICT" != 1 ]; }

linters: $(PYTHON_READY)
	@$(call require,$(BUILD_PACKAGES) $(LINT_PACKAGES))

main-bundle: export QUORUM_TESTS = $(MAIN_TARGETS)
main-bundle: servers $(PYTEST_READY)
	@$(call require,$(BUILD_PACKAGES) procps tzdata)
	@$(call build,--product quorum-exporter $(FASTEST))
	@$(call build,--product quorum-exporterPackageTests $(FASTEST))

quick-program:
	@$(call require,$(BUILD_PACKAGES))
	@$(call build,--product quorum-exporter $(QUICK))

# The program, the simulator and the other tools.
quick-programs:
	@$(call require,$(BUILD_PACKAGES))
	@$(call build,$(QUICK) --explicit-target-dependency-import-check error)

quick-lab:
	@$(call require,$(BUILD_PACKAGES))
	@$(call build,--product quorum-lab $(QUICK))

test-bundle:
	@$(call require,$(BUILD_PACKAGES))
	@$(call build,--build-tests $(QUICK) --explicit-target-dependency-import-check error)

$(PYTEST_READY): requirements.txt
	@$(call require,python3 python3-venv)
	@$(PYTHON3) -c 'import sys; sys.exit(sys.version_info < (3, 11) and "The tests need Python 3.11 or later. Name one in PYTHON3.")'
	$(PYTHON3) -m venv --clear $(@D)
	$(PYTHON) -m pip install --quiet --disable-pip-version-check --constraint $< pytest pytest-xdist
	touch $@

$(PYTHON_READY): requirements.txt $(PYTEST_READY)
	$(PYTHON) -m pip install --quiet --disable-pip-version-check --requirement $<
	cp $< $@

# Prometheus 3 and the newest Alertmanager. A command behind WITH_NEWEST finds them first.
NEWEST := .build-prometheus3/usr/bin/promtool
WITH_NEWEST := PATH="$(abspath $(dir $(NEWEST))):$$PATH"

$(NEWEST):
	Tests/Support/unpack-debian-packages.sh .build-prometheus3 sid prometheus promtool prometheus-alertmanager
	for program in prometheus-alertmanager amtool; do Tests/Support/relocate-program.sh .build-prometheus3 usr/bin $$program; done
	$@ --version | grep 'version 3\.'

VICTORIA := .build-victoria/usr/bin/vmalert

$(VICTORIA):
	Tests/Support/unpack-debian-packages.sh .build-victoria sid victoria-metrics

# Installing them would start Avahi, and change nsswitch.conf.
AVAHI := .build-avahi/usr/sbin/avahi-daemon

$(AVAHI):
	Tests/Support/unpack-debian-packages.sh .build-avahi bookworm avahi-daemon libnss-mdns libavahi-core7 libavahi-common3 libdaemon0 \
		libdbus-1-3 libcap2 libexpat1

RESOLVED := .build-resolved/lib/systemd/systemd-resolved

$(RESOLVED):
	Tests/Support/unpack-debian-packages.sh .build-resolved bookworm systemd-resolved libnss-resolve libsystemd-shared libapparmor1 \
		libip4tc2 libkmod2 libgcrypt20 libgpg-error0 libseccomp2

UNBOUND := .build-unbound/usr/sbin/unbound

$(UNBOUND):
	Tests/Support/unpack-debian-packages.sh .build-unbound bookworm unbound libevent-2.1-7 libprotobuf-c1 libpython3.11 libsystemd0

# Installing them would start them.
LOGGING_SERVERS := .build-logging-servers/usr/lib/postgresql/15/bin/psql

$(LOGGING_SERVERS):
	Tests/Support/unpack-debian-packages.sh .build-logging-servers bookworm openssh-server libwrap0 postgresql-15 libpq5 libicu72 libxml2 \
		libldap-2.5-0 libsasl2-2 haproxy liblua5.3-0 libopentracing-c-wrapper0 libopentracing1 postgresql-client-15 libreadline8

STREAM_PROXY := .build-stream-proxy/usr/sbin/nginx
DATABASES := .build-databases/usr/sbin/mariadbd .build-mysql/bin/mysqld .build-poolers/usr/sbin/pgpool $(STREAM_PROXY)

.build-databases/usr/sbin/mariadbd:
	Tests/Support/unpack-debian-packages.sh .build-databases bookworm mariadb-server-core mariadb-server mariadb-client-core \
		mariadb-client libmariadb3 libaio1 libnuma1 liburing2 libedit2 libncurses6 redis-tools redis-server libjemalloc2 liblzf1 libatomic1

.build-poolers/usr/sbin/pgpool:
	Tests/Support/unpack-debian-packages.sh .build-poolers bookworm pgbouncer libevent-2.1-7 pgpool2 libpgpool2 libmemcached11 libhashkit2 \
		libpq5 libldap-2.5-0 libsasl2-2

$(STREAM_PROXY):
	Tests/Support/unpack-debian-packages.sh .build-stream-proxy bookworm nginx libnginx-mod-stream

.build-mysql/bin/mysqld:
	micromamba create --yes --quiet --prefix $(abspath .build-mysql) --channel conda-forge mysql-server=9.6 mysql-client=9.6

BLACKBOX_WITH_CEL := .build-blackbox/usr/bin/prometheus-blackbox-exporter

$(BLACKBOX_WITH_CEL):
	Tests/Support/unpack-debian-packages.sh .build-blackbox sid prometheus-blackbox-exporter

# Installing it would start it.
ETCD := .build-etcd/usr/bin/etcd
WITH_ETCD := PATH="$(abspath $(dir $(ETCD))):$$PATH"

$(ETCD):
	Tests/Support/unpack-debian-packages.sh .build-etcd bookworm etcd-server

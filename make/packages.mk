# The release program and its packages.

.PHONY: build package container image release-files publish lint-workflows

# Links the program with these options of link-flags.
LINK_RELEASE = flags=$$(packaging/link-flags .build-release $(1)) && \
	$(BUILD_RELEASE) --product quorum-exporter $$(cat .build-release/unicode.flags) $$flags

# The program as it is installed: optimised, with most libraries inside, and with less Unicode data than Foundation brings. It is compiled
# once and linked twice, first for the Debian package. The flags alternate, so each run links the libraries that are installed now.
## builds the release program
build: .build-release/unicode.flags
	@$(call require,$(BUILD_PACKAGES))
	$(call LINK_RELEASE,--system-openssl)
	mv .build-release/release/quorum-exporter{,-system-openssl}
	$(call LINK_RELEASE)

.build-release/unicode.flags: packaging/cut-icu-data.py
	@$(call require,binutils python3)
	mkdir -p $(@D)
	packaging/cut-icu-data.py "$$(swiftc -print-target-info | \
		sed -n 's|.*"runtimeResourcePath": "\(.*\)/swift".*|\1|p')/swift_static/linux/lib_FoundationICU.a" $(@D)/unicode.o >$@

## builds the Debian package and the archive
package: $(PROGRAM_READY)
	@$(call require,dpkg-dev xz-utils $(BUILD_PACKAGES) $(LICENSE_PACKAGES))
	packaging/build $(PROGRAM) $(PROGRAM)-system-openssl .build-package

# The files of a container image.
## collects the files of a container image
container: $(PROGRAM_READY)
	@$(call require,ca-certificates tzdata $(BUILD_PACKAGES) $(LICENSE_PACKAGES))
	packaging/container $(PROGRAM) .build-package/container
	@echo "Now: docker build --tag quorum-exporter --file .build-package/container/Containerfile .build-package/container"

## builds the container image as a file for `docker load`, without a container engine
image: container
	@$(call require,buildah)
	packaging/image .build-package

TAG ?=

## builds this architecture's package, archive and image for TAG=vVERSION, in .build-files
release-files: package
	packaging/tests/symbols $(PROGRAM)
	$(MAKE) image BINARY=$(PROGRAM)
	rm -rf .build-files
	packaging/release collect "$(TAG)" .build-package .build-files

## makes a GitHub release for TAG=vVERSION of both architectures' files in .build-files
publish:
	@$(call require,gh ca-certificates)
	packaging/release publish "$(TAG)" .build-files

## checks the GitHub workflows with actionlint
lint-workflows: .build-actionlint/bin/actionlint linters
	$< .github/workflows/*.yml

.build-actionlint/bin/actionlint:
	micromamba create --yes --quiet --prefix $(abspath .build-actionlint) --channel conda-forge actionlint=1.7

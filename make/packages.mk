# The release program and its packages.

.PHONY: build package container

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
package: $(if $(BINARY),,build)
	@$(call require,dpkg-dev xz-utils $(BUILD_PACKAGES) $(LICENSE_PACKAGES))
	packaging/build $(PROGRAM) $(PROGRAM)-system-openssl .build-package

# The files of a container image.
## collects the files of a container image
container: $(if $(BINARY),,build)
	@$(call require,ca-certificates tzdata $(BUILD_PACKAGES) $(LICENSE_PACKAGES))
	packaging/container $(PROGRAM) .build-package/container
	@echo "Now: docker build --tag quorum-exporter --file .build-package/container/Containerfile .build-package/container"

# The program on arm64, built and emulated on x86-64.

.PHONY: build-arm64 test-arm64

# More flags for `swift build`, such as `-j 1`.
ARM64_OPTIONS ?=

.build-arm64/toolchain.complete:
	@$(call require,debian-archive-keyring)
	rm -rf .build-arm64
	Tests/App/Arm64/unpack-toolchain .build-arm64/toolchain $(filter %-dev,$(BUILD_PACKAGES))
	touch $@

build-arm64: .build-arm64/toolchain.complete
	Tests/App/Arm64/build .build-arm64 $(UNOPTIMISED) $(ARM64_OPTIONS)
	packaging/tests/symbols .build-arm64/build/release/quorum-exporter

## builds for arm64 with Debian sid's Swift, and runs that node beside two x86-64 nodes (root)
test-arm64: build-arm64 $(CHECK_READY)
	$(CHECK) -s Tests/App/Arm64/check_mixed_cluster.py

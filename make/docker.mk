# Tests in real container engines.

.PHONY: test-engines engine-tools test-docker test-dockerfile

test-docker test-dockerfile: QUORUM_STRICT := 1

## runs the manual's commands in real container engines (root)
test-engines: test-docker test-kubernetes

# A Debian 13 with Docker, Compose and Podman, which the tests boot as machines.
export ENGINE_ROOT ?= $(abspath .build-roots/engines)

engine-tools:
	@$(call require,debootstrap buildah iproute2 procps util-linux openssl openssh-client ca-certificates tzdata)
	@$(call require,$(BUILD_PACKAGES) $(LICENSE_PACKAGES))
	Tests/App/Deployment/engines root $(ENGINE_ROOT)

# The files mostly wait, so they run side by side.
## tests docs/docker.md in Docker, Compose and rootless Podman (root)
test-docker: $(PROGRAM_READY) former-source former-program engine-tools $(PYTHON_READY)
	FORMER_BINARY="$(FORMER_PROGRAM)" FORMER_SOURCE=$(FORMER_FOLDER) $(CHECK_DEPLOYMENT) --numprocesses=3 --dist=loadfile \
		Tests/App/Deployment/check_docker{,_*}.py

# It compiles the release program. UNOPTIMISED_IMAGE=1 leaves out the optimiser, which takes most of that time.
## builds the root's Dockerfile on a stand-in for Swift's image (root)
test-dockerfile: engine-tools $(PYTHON_READY)
	$(CHECK_DEPLOYMENT) Tests/App/Deployment/check_image_build.py

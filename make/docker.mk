# Tests in real container engines.

.PHONY: engine-tools test-docker

test-docker: QUORUM_STRICT := 1

# A Debian 13 with Docker, Compose and Podman, which the tests boot as machines.
export ENGINE_ROOT ?= $(abspath .build-roots/engines)

engine-tools:
	@$(call require,debootstrap buildah iproute2 procps util-linux openssl openssh-client ca-certificates tzdata)
	@$(call require,$(BUILD_PACKAGES) $(LICENSE_PACKAGES))
	Tests/App/Deployment/engines root $(ENGINE_ROOT)

# The Dockerfile compiles the program once more. With 0 it also optimises, which takes most of that time.
UNOPTIMISED_IMAGE ?= 1

# The files of the first command mostly wait, so they run side by side.
## tests docs/docker.md in Docker, Compose and rootless Podman, and builds the root's Dockerfile (root)
test-docker: $(PROGRAM_READY) former-source former-program engine-tools $(PYTHON_READY)
	status=0; \
	FORMER_BINARY="$(FORMER_PROGRAM)" FORMER_SOURCE=$(FORMER_FOLDER) $(CHECK_DEPLOYMENT) --numprocesses=3 --dist=loadfile \
		Tests/App/Deployment/check_docker{,_*}.py || status=1; \
	UNOPTIMISED_IMAGE=$(UNOPTIMISED_IMAGE) $(CHECK_DEPLOYMENT) Tests/App/Deployment/check_image_build.py || status=1; \
	exit $$status

# Tests on real kubelets.

.PHONY: kubernetes-tools test-kubernetes

KUBE_TOOLS ?= .build-kubernetes

kubernetes-tools: $(KUBE_TOOLS)/ready
	@$(call require,ca-certificates curl e2fsprogs iproute2 mount openssl python3 tzdata)

$(KUBE_TOOLS)/ready: Tests/App/Deployment/Kubernetes/cluster
	apt-get update -qq
	KUBE_TOOLS=$(abspath $(KUBE_TOOLS)) $< tools
	touch $@

# The tests mostly wait, so they run in two clusters side by side.
## runs the commands of docs/kubernetes.md on real kubelets (root, Debian 12, cgroup v1)
test-kubernetes: servers $(PROGRAM_READY) former-program kubernetes kubernetes-tools $(PYTHON_READY)
	KUBE_TOOLS=$(abspath $(KUBE_TOOLS)) FORMER_BINARY="$(FORMER_PROGRAM)" $(CHECK_DEPLOYMENT) --numprocesses=2 --dist=worksteal \
		Tests/App/Deployment/Kubernetes/check_kubernetes{,_safeguards}.py

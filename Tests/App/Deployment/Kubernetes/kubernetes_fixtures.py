"""A pytest plugin, so that the files of tests share one Kubernetes."""

from contextlib import ExitStack

import pytest
from installation import TAG, Installation, Kubernetes


@pytest.fixture(scope="session")
def kubernetes(tmp_path_factory, binary):
    with ExitStack() as stack:
        kubernetes = Kubernetes(stack, tmp_path_factory.mktemp("kubernetes"))
        kubernetes.push(TAG, binary)
        yield kubernetes


@pytest.fixture
def site(kubernetes, tmp_path, binary, request):
    kubernetes.run("kubectl delete namespace quorum --ignore-not-found --timeout 5m")
    kubernetes.have_workers(3)
    site, failures = Installation(kubernetes, tmp_path, binary), request.session.testsfailed
    yield site
    if request.session.testsfailed > failures:
        print(site.describe())

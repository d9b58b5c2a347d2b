import pytest
from docker_hosts import DockerHost, Lan
from image_sources import clone_with_secrets, system_with_packages
from machines import base_system
from guided_site import Site

SITE = pytest.StashKey()


@pytest.fixture(scope="session")
def root():
    """Of wider scope than `network`, so that it comes first and can download."""
    return base_system("bookworm")


@pytest.fixture
def start_site(root, network, cleanup, tmp_path, request):
    def start(*names):
        return request.node.stash.setdefault(SITE, Site(cleanup, tmp_path, network, root, names))
    return start


@pytest.fixture(scope="module")
def lan(stack, tmp_path_factory):
    return Lan(stack, tmp_path_factory.mktemp("lan"))


@pytest.fixture(scope="module")
def clone(lan, binary):
    """A clone after `make image`, which the machines see as /share/clone."""
    return lan.build_image(binary)


@pytest.fixture(scope="session")
def swift_root():
    """Of wider scope than `lan`, so that it comes first and can download."""
    return system_with_packages()


@pytest.fixture(scope="module")
def source(lan):
    return clone_with_secrets(lan)


@pytest.fixture
def start_host(lan, cleanup, request):
    """Boots a `DockerHost`, which lasts for the test."""
    request.node.stash[SITE] = lan
    return lambda name, images=(): DockerHost(cleanup, lan, name, images)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    """A failure shows the state of the machines, which still run."""
    report = yield
    if report.when == "call" and report.failed and SITE in item.stash:
        report.sections.append(("The site", item.stash[SITE].describe()))
    return report

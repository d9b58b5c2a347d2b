import pytest
from machines import base_system
from guided_site import Site


@pytest.fixture(scope="session")
def root():
    """Of wider scope than `network`, so that it comes first and can download."""
    return base_system("bookworm")


@pytest.fixture
def start_site(root, network, cleanup, tmp_path):
    return lambda *names: Site(cleanup, tmp_path, network, root, names)

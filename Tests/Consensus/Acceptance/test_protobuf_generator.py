"""The generator of wire.pb.swift. WireFormatTests checks what the generated code does."""

import subprocess

import pytest
from programs import ROOT

WIRE_FORMAT = ROOT / "Sources/Consensus/WireFormat"


@pytest.fixture
def generator(binary):
    return binary.with_name("protobuf-generator")


def test_the_generated_file_is_current(generator, tmp_path):
    subprocess.run([WIRE_FORMAT / "Protocol/generate.sh", generator, tmp_path / "new"], check=True)
    is_current = (tmp_path / "new").read_bytes() == (WIRE_FORMAT / "Generated/wire.pb.swift").read_bytes()
    assert is_current, "run `make protobuf`"


@pytest.mark.parametrize(
    ("syntax", "field", "feature"),
    [
        ("proto3", "double ratio = 1", "the type of ratio"),
        ("proto3", "repeated uint32 ids = 1 [packed = false]", "the option of ids"),
        ("proto3", "map<string, string> labels = 1", "the map or option of LabelsEntry"),
        ("proto2", "repeated uint32 ids = 1", "a syntax other than proto3"),
    ],
)
def test_what_it_would_encode_wrongly_is_refused(generator, tmp_path, syntax, field, feature):
    (tmp_path / "a.proto").write_text(f'syntax = "{syntax}"; message A {{ {field}; }}')
    descriptors = subprocess.check_output(["protoc", "--descriptor_set_out=/dev/stdout", "a.proto"], cwd=tmp_path)
    result = subprocess.run([generator], input=descriptors, capture_output=True)
    assert (result.returncode, result.stdout, result.stderr.decode()) == (1, b"", f"protobuf-generator: {feature} is not supported\n")

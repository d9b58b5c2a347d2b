#!/bin/sh
# usage: generate.sh GENERATOR [OUTPUT]
# Turns wire.proto into Generated/wire.pb.swift, with protoc and the program protobuf-generator. `make protobuf` calls it.
set -eu
here=$(dirname "$0")
# protoc before 3.15 needs the flag for `optional`. The generator fails if protoc gives it nothing.
swift=$(protoc --experimental_allow_proto3_optional --proto_path="$here" --descriptor_set_out=/dev/stdout wire.proto | "$1")
printf '%s\n' "$swift" >"${2:-$here/../Generated/wire.pb.swift}"

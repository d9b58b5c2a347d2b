"""Prints seeded messages of every type in wire.proto, and what Google's protobuf makes of them. GoogleProtobufTests reads the lines.

Usage: seeded_messages.py WIRE_PROTO ROUNDS ROOT_TYPE...
A line has a root type, the input, and the input decoded and encoded again, or "refused". Bytes are in base64.
"""

import base64
import random
import subprocess
import sys
from pathlib import Path

from google.protobuf import descriptor_pb2, message_factory
from google.protobuf.descriptor import FieldDescriptor as Field
from google.protobuf.message import DecodeError

# Field 100 as a varint, as bytes, as four bytes and a varint, and as a group.
UNKNOWN_FIELDS = ["a00607", "aa06026869", "ad0601020304a00600", "a3060801a406"]
chance = random.Random(1)


def value(field):
    match field.type:
        case Field.TYPE_BOOL:
            return chance.random() < 0.5
        case Field.TYPE_STRING:
            return "".join(chance.choices("ab\0é\u0301\ufeff😀", k=chance.choice([0, 1, 3, 8, 70])))
        case Field.TYPE_BYTES:
            return chance.randbytes(chance.choice([0, 1, 127, 128] * 20 + [16384]))
        case Field.TYPE_ENUM:
            return chance.choice([0, 1, 2, 99, -1])
    bits = 32 if field.cpp_type in (Field.CPPTYPE_INT32, Field.CPPTYPE_UINT32) else 64
    number = chance.choice([0, 1, 127, 128, 2**bits - 1, 2 ** (bits - 1), chance.getrandbits(chance.randint(1, bits))])
    is_negative = field.cpp_type in (Field.CPPTYPE_INT32, Field.CPPTYPE_INT64) and number >= 2 ** (bits - 1)
    return number - 2**bits if is_negative else number


def child(message, field):
    return getattr(message, field.name).add() if field.is_repeated else getattr(message, field.name)


def fill(message, share=0.6):
    message.SetInParent()
    fields = [field for field in message.DESCRIPTOR.fields if chance.random() < share]
    for field in chance.sample(fields, len(fields)):
        for _ in range(chance.randint(1, 3) if field.is_repeated else 1):
            if field.message_type:
                fill(child(message, field), share * 0.6)
            elif field.is_repeated:
                getattr(message, field.name).append(value(field))
            else:
                setattr(message, field.name, value(field))
    if chance.random() < 0.2:
        message.MergeFromString(bytes.fromhex(chance.choice(UNKNOWN_FIELDS)))
    return message


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def damaged(content):
    content = bytearray(content or b"\0")
    position = chance.randrange(len(content))
    match chance.randrange(3):
        case 0:
            content[position] ^= 1 << chance.randrange(8)
        case 1:
            del content[position:]
        case 2:
            content.insert(position, chance.randrange(256))
    return bytes(content)


def with_any_wire_type(descriptor):
    """Gives repeated numbers that are not packed, numbers that are too wide, and known fields that count as unknown."""
    values = {0: varint(chance.getrandbits(64)), 1: chance.randbytes(8), 2: b"\0", 5: chance.randbytes(4)}
    choices = [(field.number, chance.choice(list(values))) for field in descriptor.fields]
    return b"".join(varint(number << 3 | wire_type) + values[wire_type] for number, wire_type in choices)


def inputs(descriptor):
    first, second = (fill(message_factory.GetMessageClass(descriptor)()).SerializeToString() for _ in range(2))
    return [first, first + second, first + with_any_wire_type(descriptor), damaged(first), damaged(second)]


def paths(roots):
    """For each type, a root that contains it, and the field numbers from the type up to that root."""
    found = {root: (root, []) for root in roots}
    queue = list(roots)
    for descriptor in queue:
        root, numbers = found[descriptor]
        for field in descriptor.fields:
            if field.message_type and field.message_type not in found:
                found[field.message_type] = (root, [field.number, *numbers])
                queue.append(field.message_type)
    return found


def encoded_again(root, content):
    try:
        return base64.b64encode(message_factory.GetMessageClass(root).FromString(content).SerializeToString()).decode()
    except DecodeError:
        return "refused"


def main(proto, rounds, *root_names):
    files = subprocess.check_output(["protoc", "--descriptor_set_out=/dev/stdout", Path(proto).name], cwd=Path(proto).parent)
    types = message_factory.GetMessages(descriptor_pb2.FileDescriptorSet.FromString(files).file)
    found = paths([types["quorum." + name].DESCRIPTOR for name in root_names])
    missing = [name for name, message in types.items() if message.DESCRIPTOR not in found]
    assert not missing, f"no root type contains {missing}"
    for descriptor, (root, numbers) in list(found.items()) * int(rounds):
        for content in inputs(descriptor):
            for number in numbers:
                content = varint(number << 3 | 2) + varint(len(content)) + content
            print(root.name, base64.b64encode(content).decode(), encoded_again(root, content))


if __name__ == "__main__":
    main(*sys.argv[1:])

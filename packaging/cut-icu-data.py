#!/usr/bin/env python3
"""Cuts the Unicode data that Foundation links into each program to English and the languages' common root.

    cut-icu-data.py LIBRARY OBJECT

LIBRARY is the toolchain's lib_FoundationICU.a. It contains 34 MB of data for 800 languages and 200 character encodings. The script writes
OBJECT with the needed part, and prints the linker's options that put it in the place of the original: every reference to the data's symbol S
becomes one to __wrap_S, which OBJECT defines. The linker then drops the original, because nothing uses it.

Texts in other languages still work. Their dates and numbers are written as in the common root: 2026-12-17 instead of 17.12.2026.
"""

import os
import re
import struct
import subprocess
import sys
import tempfile

MEMBER = "icu_packaged_data.cpp.o"


def is_needed(name):
    """Whether to keep an item, for example `coll/de.res`."""
    base, kind = name.rsplit("/", 1)[-1].rsplit(".", 1)
    if kind in ("cnv", "dict"):  # character encodings other than Unicode and Latin 1; dictionaries that split words of Asian languages
        return False
    if name.startswith(("translit/", "brkitr/line", "unames")):  # transliteration, line breaking and names of characters, all unused
        return False
    language = re.fullmatch(r"([a-z]{2,3})(_.*)?", base)  # tables without a language have longer names: root, pool, supplementalData
    return kind != "res" or language is None or language[1] == "en"


def items(data):
    """The package's items: (name, bytes), in the order of the table at its beginning."""
    start = struct.unpack_from("<H", data)[0]  # the size of the header
    if data[12:16] != b"CmnD":
        sys.exit("not a package of Unicode data: " + repr(data[12:16]))
    count = struct.unpack_from("<I", data, start)[0]
    table = [struct.unpack_from("<II", data, start + 4 + 8 * index) for index in range(count)]
    ends = [offset for _, offset in table[1:]] + [len(data) - start]
    for (name, offset), end in zip(table, ends):
        name = data[start + name:data.index(b"\0", start + name)]
        yield name, data[start + offset:start + end]


def package(header, kept):
    """A package of these items: header, table, names, and each item at a multiple of 16 bytes."""
    names, table, body = b"", [], b""
    head = 4 + 8 * len(kept)
    for name, _ in kept:
        table.append(head + len(names))
        names += name + b"\0"
    first = head + len(names)
    first += -first % 16
    offsets = []
    for _, content in kept:
        offsets.append(first + len(body))
        body += content + b"\0" * (-len(content) % 16)
    entries = b"".join(struct.pack("<II", *entry) for entry in zip(table, offsets))
    return header + struct.pack("<I", len(kept)) + entries + names.ljust(first - head, b"\0") + body


def main(library, output):
    with tempfile.TemporaryDirectory() as folder:
        member, raw = folder + "/" + MEMBER, folder + "/all.dat"
        with open(member, "wb") as file:
            file.write(subprocess.run(["ar", "p", library, MEMBER], check=True, stdout=subprocess.PIPE).stdout)
        symbols = subprocess.run(["nm", "--defined-only", "--format=posix", member], check=True, stdout=subprocess.PIPE, text=True).stdout
        symbol = re.search(r"^(icudt\d+_dat) ", symbols, re.MULTILINE)[1]
        subprocess.run(["objcopy", "-O", "binary", "--only-section=.rodata", member, raw], check=True)
        with open(raw, "rb") as file:
            data = file.read()
        everything = list(items(data))
        kept = [(name, content) for name, content in everything if is_needed(name.decode().split("/", 1)[1])]
        cut = package(data[:struct.unpack_from("<H", data)[0]], kept)
        with open(folder + "/cut.dat", "wb") as file:
            file.write(cut)
        source = f"""
            .section .rodata
            .balign 16
            .globl __wrap_{symbol}
            __wrap_{symbol}: .incbin "{folder}/cut.dat"
            .section .note.GNU-stack, "", %progbits
        """
        subprocess.run(["as", "-o", output], check=True, input=source, text=True)
        print(f"Unicode data: {len(kept)} of {len(everything)} items, {len(cut) / 1e6:.1f} of {len(data) / 1e6:.1f} MB", file=sys.stderr)
        print(f"-Xlinker --wrap={symbol} -Xlinker {os.path.abspath(output)}")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])

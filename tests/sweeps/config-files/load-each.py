"""Reads folders of AISBF files from stdin, one JSON object a line. Writes each to HOME, and prints whether the release's loader takes it."""

import json
import logging
import pathlib
import sys

logging.disable()
folder = pathlib.Path.home() / ".aisbf"
folder.mkdir()
written = {}


def write(files):
    for name, text in files.items():
        if written.get(name) != text:
            (folder / name).write_text(text, encoding="utf-8")
            written[name] = text


cases = [json.loads(line) for line in sys.stdin]
# The package loads the files as it is imported.
write(cases[0])
import aisbf.cache
from aisbf.config import Config

verdicts = []
for files in cases:
    write(files)
    aisbf.cache._cache_manager = None
    try:
        Config()
        verdicts.append(True)
    except Exception:
        verdicts.append(False)
print(json.dumps(verdicts))

"""Runs the configuration loader of a released AISBF in memory. It opens none of the user's files, and writes none.

usage: load_config.py CONFIG.PY judge    reads {"providers.json": TEXT, ...} from stdin, and prints null or {"file", "message"}
       load_config.py CONFIG.PY schema   prints the JSON Schema of the release's Pydantic models
"""

import io
import json
import logging
import pathlib
import sys
import types

from pydantic import ValidationError
from pydantic.json_schema import models_json_schema

MINIMAL_FILES = {
    "providers.json": '{"providers": {}}',
    "rotations.json": '{"rotations": {}}',
    "autoselect.json": '{"a": {"model_name": "", "description": "", "fallback": "", "available_models": []}}',
    "aisbf.json": "{}",
}
MODELS = ["ProviderConfig", "CondensationConfig", "RotationConfig", "AutoselectConfig", "TorConfig", "AISBFConfig"]

texts = dict(MINIMAL_FILES)
opened = []


def open_in_memory(path):
    opened.append(pathlib.Path(path).name)
    return io.StringIO(texts[opened[-1]])


def import_loader(path):
    """Importing the package would start all of AISBF, so only this module is run. It loads the files as it is imported."""
    module = types.ModuleType("aisbf_config")
    module.__file__ = path
    module.open = open_in_memory
    sys.modules[module.__name__] = module
    source = pathlib.Path(path).read_text(encoding="utf-8")
    pathlib.Path.exists = lambda self: True
    pathlib.Path.mkdir = lambda self, **options: None
    exec(compile(source, path, "exec"), module.__dict__)
    # This step would connect to the cache that the files name.
    module.Config._build_model_embeddings = lambda self: None
    module.shutil = None
    return module


def describe(error):
    """Pydantic's own text quotes the value, which may be a key."""
    if not isinstance(error, ValidationError):
        return f"{type(error).__name__}: {error}"
    first = error.errors()[0]
    return f"{'.'.join(map(str, [error.title, *first['loc']]))}: {first['msg']}"


def judge(module):
    texts.update(json.load(sys.stdin.buffer))
    try:
        module.Config()
    except Exception as error:
        return {"file": opened[-1], "message": describe(error)}
    return None


def main():
    logging.disable()
    module = import_loader(sys.argv[1])
    if sys.argv[2] == "schema":
        print(json.dumps(models_json_schema([(getattr(module, name), "validation") for name in MODELS])[1]))
    else:
        print(json.dumps(judge(module)))


main()

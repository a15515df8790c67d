"""Which imports of a worker's first run its fork server makes early."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

import sinkproof

PRELUDE = """
import os, site, sys
site.getsitepackages = lambda: [os.environ["LIBRARIES"]]
sys.path.append(os.environ["LIBRARIES"])
from sinkproof.worker import libraries
sys.dont_write_bytecode, sys.pycache_prefix = False, None
libraries.preload([])
sys.dont_write_bytecode = True
"""

SHARED = {
    "plain": "import decimal, json\nTABLE = {n: n * n for n in range(9)}",
    "uses_plain": "import plain",
    "optional": "try:\n    import absent\nexcept ImportError:\n    pass",
    "reads_own_file": "open(__file__).close()",
    "probes_ipv4": "import socket\nsocket.socket().close()",
    "reads_variable": "import os\nos.getenv('TABLE')",
}
UNSHARED = {
    "draws": "import uuid\nID = uuid.uuid4()",
    "seeds": "import random\nGENERATOR = random.Random()",
    "reads_clock": "from time import time\nSTART = time()",
    "reads_date": "import datetime\nSTART = datetime.datetime.now()",
    "reads_pid": "import os\nID = os.getpid()",
    "starts_thread": "import threading\nthreading.Thread(target=int).start()",
    "keeps_pipe": "import os\nPIPE = os.pipe()",
    "connects": "import socket\nwith socket.socket(socket.AF_UNIX) as s:\n    s.connect_ex('none')",
    "writes_state": "open('state', 'w').close()",
    "uses_settings": "import settings",
    "uses_draws": "from draws import ID",
    "uses_uses_draws": "import uses_draws",
    "installed_locally": "",
}
LATE = {
    "reads_new_variable": "import os\nos.getenv('TABLE')",
    "never_ends": "import os\nos._exit(0)",
}


@pytest.fixture(scope="module")
def libraries(tmp_path_factory):
    return tmp_path_factory.mktemp("libraries")


@pytest.fixture(scope="module")
def preloaded(tmp_path_factory, libraries):
    own, cache = map(tmp_path_factory.mktemp, ["own", "cache"])
    for name, source in (SHARED | UNSHARED | LATE).items():
        (libraries / f"{name}.py").write_text(source)
    (record := libraries / "shop-1.dist-info").mkdir()
    (record / "direct_url.json").write_text("{}")
    (record / "RECORD").write_text("installed_locally.py,,\n")
    (own / "settings.py").touch()
    variables = os.environ | {
        "LIBRARIES": str(libraries),
        "PYTHONPATH": str(Path(sinkproof.__file__).parents[1]),
        "SINKPROOF_START_CACHE": str(cache),
    }

    def run(program):
        command = [sys.executable, "-c", PRELUDE + program]
        return subprocess.check_output(command, cwd=own, env=variables, text=True)

    (cache / "imports.new").touch()
    run(f"import {','.join(SHARED | UNSHARED)}\nos.environ['TABLE'] = 't'\nimport {','.join(LATE)}")
    (cache / "imports.new").rename(cache / "imports")
    modules = run("print(*sys.modules)").split()
    assert "sys" in modules
    return modules


@pytest.mark.parametrize("name", SHARED)
def test_a_harmless_import_is_shared(preloaded, name):
    assert name in preloaded


@pytest.mark.parametrize("name", [*UNSHARED, *LATE, "settings"])
def test_an_import_that_may_differ_is_left_to_each_attempt(preloaded, name):
    assert name not in preloaded


@pytest.mark.usefixtures("preloaded")
def test_such_an_import_is_compiled_only_once(libraries):
    assert list(libraries.glob("__pycache__/draws.*.pyc"))

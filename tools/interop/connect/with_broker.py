"""Run a command while a broker is up. The broker's address is its last argument.

usage: with_broker.py FOLDER COMMAND...
"""

import subprocess
import sys
from pathlib import Path

import cluster

if __name__ == "__main__":
    with cluster.broker(Path(sys.argv[1]).resolve()):
        sys.exit(subprocess.run([*sys.argv[2:], cluster.BROKER], check=False).returncode)

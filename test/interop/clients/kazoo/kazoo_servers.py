"""A pytest plugin that makes kazoo's own harness start another program in place of `java`.

The harness still writes each server's zoo.cfg, JAAS file and -D options. KAZOO_SERVER_COMMAND is a JSON list: the
command, to which the path of zoo.cfg is appended. It receives the options in JVMFLAGS.
"""
import json
import os
import subprocess
import types
from pathlib import Path

from kazoo.testing import common

COMMAND = json.loads(os.environ["KAZOO_SERVER_COMMAND"])
LOG_FOLDER = Path(os.environ["KAZOO_LOG_FOLDER"])
PORTS = json.loads(os.environ["KAZOO_PORTS"])
PORTS_PER_SERVER = 5
LOOPBACK_ONLY = "clientPortAddress=127.0.0.1\nsecureClientPortAddress=127.0.0.1\nadmin.serverAddress=127.0.0.1\n"

ServerInfo = common.ServerInfo


def with_reserved_ports(server_id, *ports_and_type):
    first = (server_id - 1) * PORTS_PER_SERVER
    return ServerInfo(server_id, *PORTS[first : first + PORTS_PER_SERVER], ports_and_type[-1])


def start_server(args):
    config = Path(args[-1])
    config.write_text(config.read_text() + LOOPBACK_ONLY)
    flags = " ".join(arg for arg in args if arg.startswith("-D"))
    server_id = (config.parent / "data/myid").read_text()
    with open(LOG_FOLDER / f"server.{server_id}.log", "a") as log:
        environment = {**os.environ, "JVMFLAGS": flags}
        return subprocess.Popen([*COMMAND, config], env=environment, stdout=log, stderr=log)


def start_cluster(cluster):
    """Omits the harness's pause of two seconds. Its first client retries until the servers are up."""
    for server in reversed(list(cluster)):
        server.run()


common.ServerInfo = with_reserved_ports
common.subprocess = types.SimpleNamespace(Popen=start_server)
common.ZookeeperCluster.start = start_cluster

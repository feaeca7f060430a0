"""What an application has to survive, with pytest and kazoo. Run it with: pytest test_lock.py"""

import json
import pathlib
import re
import shutil
import subprocess
import threading
import urllib.request

import pytest
from kazoo.client import KazooClient, KazooState
from kazoo.exceptions import ConnectionLoss


class Ensemble:
    """Three ZooKeeper servers that end with this process, or earlier with `close`."""

    def __init__(self):
        npx = shutil.which("npx")  # On Windows it is npx.cmd, which Popen does not find by itself.
        command = [npx, "--no-install", "tabkeeper", "ensemble", "--servers", "3"]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        addresses = json.loads(self.process.stdout.readline())
        self.hosts = addresses["connectString"]
        self.faults = addresses["faults"]
        self.has_failed = False

    def post(self, path, body=""):
        """Makes something go wrong: see docs/faults.md."""
        with urllib.request.urlopen(self.faults + path, data=body.encode()) as answer:
            return json.load(answer)

    def get(self, path):
        with urllib.request.urlopen(self.faults + path) as answer:
            return json.load(answer)

    def pytest_exception_interact(self, call):
        """pytest calls this before a failed test's fixtures clean up."""
        self.has_failed = True
        self.post("/report/failure", call.excinfo.exconly())

    def close(self):
        self.process.communicate()


@pytest.fixture(scope="session")
def ensemble(pytestconfig):
    ensemble = Ensemble()
    pytestconfig.pluginmanager.register(ensemble)
    yield ensemble
    pytestconfig.pluginmanager.unregister(ensemble)
    ensemble.close()


@pytest.fixture(autouse=True)
def report(ensemble, request):
    """Starts a report for each test. If the test fails, saves it and its recording in tabkeeper-films."""
    ensemble.has_failed = False
    ensemble.post("/report", request.node.name)
    yield
    if ensemble.has_failed:
        folder = pathlib.Path("tabkeeper-films")
        folder.mkdir(exist_ok=True)
        name = re.sub(r"\W+", "-", request.node.nodeid)
        for extension in ("txt", "html"):
            urllib.request.urlretrieve(f"{ensemble.faults}/report.{extension}", folder / f"{name}.{extension}")
        print(ensemble.get("/report")["excerpt"])


@pytest.fixture
def connect(ensemble):
    clients = []

    def connect(**options):
        client = KazooClient(hosts=ensemble.hosts, **options)
        clients.append(client)
        client.start()
        return client

    yield connect
    for client in clients:
        client.stop()
        client.close()


def test_a_lock_is_free_again_when_the_session_of_its_owner_expires(ensemble, connect):
    owner, other = connect(), connect()
    owner.Lock("/lock", "owner").acquire()
    lock = other.Lock("/lock", "other")
    assert not lock.acquire(blocking=False)

    session, _password = owner.client_id
    ensemble.post(f"/sessions/{session}/expire")
    assert lock.acquire(timeout=30)


def test_an_owner_whose_connection_is_silent_is_suspended_before_it_loses_the_lock(ensemble, connect):
    owner, other = connect(timeout=4), connect()
    owner.Lock("/silent", "owner").acquire()
    lost = threading.Event()
    owner.add_listener(lambda state: lost.set() if state == KazooState.LOST else None)

    session, _password = owner.client_id
    ensemble.post(f"/sessions/{session}/hold")
    assert other.Lock("/silent", "other").acquire(timeout=30)
    assert owner.state == KazooState.SUSPENDED  # Only a server can tell it that the session is LOST.
    ensemble.post(f"/sessions/{session}/release")
    assert lost.wait(30)


def test_writes_go_on_while_the_leader_is_frozen(ensemble, connect):
    client = connect()
    leader = ensemble.get("/serving")["leader"]
    ensemble.post(f"/servers/{leader}/freeze")
    client.retry(client.ensure_path, "/while/frozen")
    assert client.retry(client.exists, "/while/frozen")
    ensemble.post(f"/servers/{leader}/thaw")


def test_a_blind_retry_queues_a_job_twice(ensemble, connect):
    client = connect()
    client.ensure_path("/jobs")
    # The write is applied, but the connection breaks in place of its reply.
    armed = ensemble.post("/loseReply?path=/jobs")
    client.retry(client.create, "/jobs/job-", sequence=True)  # The mistake: it does not look first.
    ensemble.get(armed["failpoint"])
    assert len(client.get_children("/jobs")) == 2


def test_a_write_whose_request_is_lost_is_not_applied(ensemble, connect):
    client = connect()
    ensemble.post("/loseRequest?path=/order")
    with pytest.raises(ConnectionLoss):
        client.create("/order")
    assert client.retry(client.exists, "/order") is None

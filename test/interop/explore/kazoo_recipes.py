"""kazoo's recipes, unmodified: `counter` can count an increment twice, and `lock` is correct."""

import os
import sys
from concurrent.futures import ThreadPoolExecutor

from kazoo.client import KazooClient


def connect(variable):
    client = KazooClient(os.environ[variable], command_retry={"max_tries": -1})
    client.start()
    return client


admin = connect("ZOOKEEPER_ADMIN_HOSTS")


def counter():
    admin.create("/counter")
    client = connect("ZOOKEEPER_HOSTS")
    count = client.Counter("/counter")
    count += 1
    count += 1
    client.stop()
    value = admin.Counter("/counter").value
    assert value == 2, f"two increments give {value}"


def contend(_):
    client = connect("ZOOKEEPER_HOSTS")
    with client.Lock("/lock"):
        # Fails if both hold the lock.
        admin.create("/holder")
        admin.delete("/holder")
    client.stop()


def lock():
    admin.create("/lock")
    with ThreadPoolExecutor() as pool:
        list(pool.map(contend, range(2)))


{"counter": counter, "lock": lock}[sys.argv[1]]()

"""Takes and releases kazoo's lock at /lock. Reads one command per line, and prints one line in reply."""

import sys

from kazoo.client import KazooClient

client = KazooClient(hosts=sys.argv[1], timeout=30)
client.start()
lock = client.Lock("/lock")
for command in sys.stdin:
    client.retry(client.exists, "/")  # waits out a reconnection
    {"acquire": lock.acquire, "release": lock.release}[command.strip()]()
    print("done", flush=True)

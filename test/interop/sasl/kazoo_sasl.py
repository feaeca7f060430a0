"""Logs in with kazoo and pure-sasl, and prints the ACL of a new znode or the name of the error."""

import logging
import queue
import sys

from kazoo.client import KazooClient, KazooState
from kazoo.exceptions import KazooException
from kazoo.security import CREATOR_ALL_ACL

logging.disable(logging.CRITICAL)
hosts, username, password = sys.argv[1:]
options = {"mechanism": "DIGEST-MD5", "username": username, "password": password}
client = KazooClient(hosts, sasl_options=options)
requests = queue.Queue()


# kazoo counts as connected before it logs in. If the refusal comes before start() returns, that raises a
# timeout instead. A listener runs before the login, so its request always gets the login's outcome.
def create_when_connected(state):
    if state == KazooState.CONNECTED:
        requests.put(client.create_async("/kazoo", acl=CREATOR_ALL_ACL, ephemeral=True))


client.add_listener(create_when_connected)
try:
    client.start_async()
    path = requests.get(timeout=15).get()
    print(*client.get_acls(path)[0][0].id)
except KazooException as error:
    print(type(error).__name__)
finally:
    client.stop()

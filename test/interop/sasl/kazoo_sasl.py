"""Logs in with kazoo and pure-sasl, and prints the ACL of a new znode or the name of the error."""

import logging
import sys

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException
from kazoo.security import CREATOR_ALL_ACL

logging.disable(logging.CRITICAL)
hosts, username, password = sys.argv[1:]
options = {"mechanism": "DIGEST-MD5", "username": username, "password": password}
client = KazooClient(hosts, sasl_options=options)
try:
    client.start()
    path = client.create("/kazoo", acl=CREATOR_ALL_ACL, ephemeral=True)
    print(*client.get_acls(path)[0][0].id)
except KazooException as error:
    print(type(error).__name__)
finally:
    client.stop()

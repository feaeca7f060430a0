"""Stands in for pyjks, with which kazoo's harness writes its key stores.

Tabkeeper does not read JKS, so this writes the same keys and certificates to a PEM file beside the requested one.
"""
import ssl
from pathlib import Path

from OpenSSL import crypto


class TrustedCertEntry:
    @staticmethod
    def new(_alias, certificate):
        return ssl.DER_cert_to_PEM_cert(certificate)


class PrivateKeyEntry:
    @staticmethod
    def new(_alias, certificates, key, _key_format):
        pem_key = crypto.dump_privatekey(crypto.FILETYPE_PEM, crypto.load_privatekey(crypto.FILETYPE_ASN1, key))
        return pem_key.decode() + "".join(map(ssl.DER_cert_to_PEM_cert, certificates))


class KeyStore:
    def __init__(self, entries):
        self.entries = entries

    @classmethod
    def new(cls, _store_type, entries):
        return cls(entries)

    def save(self, path, _password):
        Path(path).with_suffix(".pem").write_text("".join(self.entries))

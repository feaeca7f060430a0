/** The type of the client's `tls` option. It is separate so that it needs no Node type declarations. */

/** TLS settings, with the names and meanings of Node's `tls.connect`. */
export interface TlsOptions {
  /** The certificates to trust, in PEM format (default: Node's certificate authorities). */
  readonly ca?: string | Uint8Array | readonly (string | Uint8Array)[];
  /** The client's certificate chain in PEM format. Its subject becomes the client's `x509` id. */
  readonly cert?: string | Uint8Array;
  /** The private key for `cert`, in PEM format. */
  readonly key?: string | Uint8Array;
  /** A PKCS12 key store, instead of `cert` and `key`. */
  readonly pfx?: Uint8Array;
  /** The password of `key` or `pfx`. */
  readonly passphrase?: string;
  /** The name that the servers' certificates must have (default: the host in the connect string). */
  readonly servername?: string;
  /** Set to false to accept any server certificate, which allows impersonation (default true). */
  readonly rejectUnauthorized?: boolean;
  /** The oldest protocol version to use (default `TLSv1.2`). */
  readonly minVersion?: 'TLSv1.2' | 'TLSv1.3';
  /** The newest protocol version to use (default `TLSv1.3`). */
  readonly maxVersion?: 'TLSv1.2' | 'TLSv1.3';
  /** The cipher suites to offer, as an OpenSSL cipher list. */
  readonly ciphers?: string;
}

/** What the readers of PEM, PKCS12 and JKS files return and throw. */

import type { KeyObject, X509Certificate } from 'node:crypto';

export interface StoreContents {
  readonly keys: readonly KeyObject[];
  readonly certificates: readonly X509Certificate[];
  /** The certificates that the file marks as trusted, as `keytool -importcert` does. */
  readonly markedTrusted: readonly X509Certificate[];
}

/** The keys in a trust store are not decrypted, because they may have another password. */
export type StoreUse = 'keys' | 'trust';

/** The password opens nothing in the file. Some damage cannot be told apart from that. */
export class WrongPasswordError extends Error {}

/** The password opens the store, but not the private key in it. */
export class KeyPasswordError extends Error {}

/** The password decrypts a part of the store, but the integrity check fails. */
export class IntegrityError extends Error {}

/** The store uses an algorithm that is not implemented. The message names it. */
export class UnsupportedAlgorithmError extends Error {}

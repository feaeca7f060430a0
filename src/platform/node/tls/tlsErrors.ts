/** Turns the error codes of Node and OpenSSL into sentences about the other end of a connection. */

import { errorMessage } from '../../../core/base/errors.ts';

/** A failure of certificates or TLS settings, which a retry does not fix. */
export class TlsMismatchError extends Error {}

const UNTRUSTED = 'its certificate is not signed by a trusted certificate authority';

const CERTIFICATE_PROBLEMS: ReadonlyMap<string, string> = new Map([
  ['CERT_HAS_EXPIRED', 'its certificate has expired'],
  ['CERT_NOT_YET_VALID', 'its certificate is not valid yet'],
  ['DEPTH_ZERO_SELF_SIGNED_CERT', 'its certificate is self-signed and not trusted'],
  ['SELF_SIGNED_CERT_IN_CHAIN', UNTRUSTED],
  ['UNABLE_TO_GET_ISSUER_CERT', UNTRUSTED],
  ['UNABLE_TO_GET_ISSUER_CERT_LOCALLY', UNTRUSTED],
  ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', UNTRUSTED],
  ['CERT_SIGNATURE_FAILURE', UNTRUSTED],
  ['INVALID_PURPOSE', 'the extended key usage of its certificate does not allow this use'],
]);

export const NO_CERTIFICATE = 'it sent no certificate';

/** Matched against OpenSSL's message, since not every such error has a code. */
const PROTOCOL_PROBLEMS: readonly (readonly [RegExp, string])[] = [
  [/peer did not return a certificate/, NO_CERTIFICATE],
  [/alert certificate required/, 'it requires a client certificate'],
  [/alert certificate expired/, 'it rejected our certificate as expired'],
  // Java also sends this alert if there is no certificate.
  [/alert bad certificate/, 'it requires a certificate that it trusts'],
  [
    /alert (unknown ca|certificate unknown|unsupported certificate)/,
    'it rejected our certificate; check its trust store and the host names in our certificate',
  ],
  [/alert protocol version|unsupported protocol/, 'no TLS version is enabled at both ends'],
  [/no shared cipher/, 'no cipher suite is enabled at both ends'],
  [
    /alert handshake failure/,
    'it requires a client certificate, or no cipher suite is enabled at both ends',
  ],
  [/^socket hang up/, 'it closed the connection; it may not trust our certificate'],
  [/wrong version number|packet length too long/, 'it does not use TLS'],
];

/** `reason` is a socket's `authorizationError`, which is a code although it is typed as an error. */
export function certificateError(reason: unknown): TlsMismatchError {
  const code = errorMessage(reason);
  return new TlsMismatchError(
    CERTIFICATE_PROBLEMS.get(code) ?? `its certificate was rejected (${code})`,
  );
}

/** Returns a readable error for one that OpenSSL reported, and any other error unchanged. */
export function explainTlsError(error: Error): Error {
  const known = PROTOCOL_PROBLEMS.find(([pattern]) => pattern.test(error.message));
  if (known !== undefined) return new TlsMismatchError(known[1]);
  const reason = /SSL routines:[^:]*:([^:]+)/.exec(error.message)?.[1];
  return reason === undefined ? error : new Error(reason);
}

/** What the SASL handshakes of clients and servers share. It stands apart so that a client loads none of the servers' packets. */

/** RFC 2831 limits a DIGEST-MD5 response to this size, and a challenge to half of it. */
export const MAX_TOKEN_BYTES = 4096;

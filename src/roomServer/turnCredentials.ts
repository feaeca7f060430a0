/**
 * The operator's STUN and TURN servers, with short-lived credentials in the TURN REST format (coturn's
 * `use-auth-secret`): the user name is `<expiry in seconds>:<id>`, and the password is its HMAC-SHA1. Only the TURN
 * server and this process know the secret.
 */

import { createHmac } from 'node:crypto';
import type { IceServer } from '../room/membership/signalling/iceServers.ts';

export interface IceOptions {
  /** `stun:host:port` */
  readonly stunUrls: readonly string[];
  /** `turn:host:port?transport=tcp` */
  readonly turnUrls: readonly string[];
  /** The secret shared with the TURN servers. Unused if `turnUrls` is empty. */
  readonly turnSecret: string;
}

/**
 * TURN servers check the expiry only when an allocation starts, so a peer link can outlive its
 * credentials.
 */
const CREDENTIAL_LIFETIME_SECONDS = 60 * 60;
/**
 * How often connected tabs get new credentials. This is well before the old ones expire, since
 * timers can fire late.
 */
export const RENEW_CREDENTIALS_MS = (CREDENTIAL_LIFETIME_SECONDS * 1000) / 3;

/** `id` identifies the user in the TURN server's log and quotas. */
export function buildIceServers(options: IceOptions, id: string, nowMs: number): IceServer[] {
  const { stunUrls, turnUrls, turnSecret } = options;
  const stun = stunUrls.length === 0 ? [] : [{ urls: stunUrls }];
  if (turnUrls.length === 0) return stun;
  const username = `${Math.floor(nowMs / 1000) + CREDENTIAL_LIFETIME_SECONDS}:${id}`;
  const credential = createHmac('sha1', turnSecret).update(username).digest('base64');
  return [...stun, { urls: turnUrls, username, credential }];
}

/** How a member without a seat, such as a bridge, proves to a server that its invite link has `vote`. Pure. */

import { bytesToHex } from '@noble/hashes/utils.js';
import { deriveSecret } from './derive.ts';
import type { TabId } from '../signalling/messages.ts';
import { type RoomSecret, SECRET_BYTES } from './roomLink.ts';
import { votingSecret } from './votingRight.ts';

/** Undefined without a secret. */
export const clientProof = (secret: RoomSecret | null, client: TabId): string | undefined =>
  secret === null
    ? undefined
    : bytesToHex(deriveSecret(votingSecret(secret).seed, `client ${client}`, SECRET_BYTES));

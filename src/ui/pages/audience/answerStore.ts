/** Keeps a phone's last answer, and the secret that identifies its answers, across reloads. */

import type { GivenAnswer } from '../../../room/audience/answerer.ts';
import { CryptoRandom } from '../../../platform/browser/worker/workerWorld.ts';
import { fromBase64Url, toBase64Url } from '../../../room/membership/invites/encoding.ts';
import { tryParseJson } from '../../../core/wire/fieldCodec.ts';
import { SECRET_BYTES } from '../../../room/membership/invites/roomLink.ts';
import { mayKeepData, tryToKeep } from '../../base/util/siteData.ts';

export class AnswerStore {
  readonly secret: Uint8Array;
  #given: GivenAnswer | null;
  readonly #key: string;

  constructor(room: string) {
    this.#key = `tabkeeper/${room}/phone`;
    const stored = mayKeepData() ? tryParseJson(localStorage.getItem(this.#key) ?? '') : null;
    const { secret, given } = readStored(stored);
    this.secret = secret ?? new CryptoRandom().bytes(SECRET_BYTES);
    this.#given = given;
  }

  get given(): GivenAnswer | null {
    return this.#given;
  }

  save(given: GivenAnswer | null): void {
    this.#given = given;
    tryToKeep(this.#key, JSON.stringify({ secret: toBase64Url(this.secret), given }));
  }
}

interface Stored {
  readonly secret: Uint8Array | null;
  readonly given: GivenAnswer | null;
}

function readStored(value: unknown): Stored {
  if (typeof value !== 'object' || value === null) return { secret: null, given: null };
  const { secret, given }: { secret?: unknown; given?: unknown } = value;
  return {
    secret: typeof secret === 'string' ? fromBase64Url(secret) : null,
    given: isGiven(given) ? given : null,
  };
}

const isGiven = (value: unknown): value is GivenAnswer =>
  typeof value === 'object' &&
  value !== null &&
  'question' in value &&
  typeof value.question === 'string' &&
  'option' in value &&
  typeof value.option === 'number';

/** Keeps a phone's last answer, and the secret that identifies its answers. All tabs of a browser share both. */

import type { GivenAnswer } from '../../../room/audience/answerer.ts';
import { CryptoRandom } from '../../../platform/browser/worker/workerWorld.ts';
import { fromBase64Url, toBase64Url } from '../../../room/membership/invites/encoding.ts';
import {
  anyText,
  flag,
  maybe,
  nonNegative,
  nullable,
  shape,
} from '../../../core/wire/fieldCodec.ts';
import { SECRET_BYTES } from '../../../room/membership/invites/roomLink.ts';
import type { StoredValue } from '../../base/util/siteData.ts';
import { storedJson } from '../../base/util/storedJson.ts';

interface StoredPhone {
  readonly secret: string;
  readonly given: GivenAnswer | null;
}

const phoneField = shape<StoredPhone>({
  secret: anyText,
  given: nullable(
    shape<GivenAnswer>({ question: anyText, option: nonNegative, isStored: maybe(flag) }),
  ),
});

export class AnswerStore {
  readonly secret: Uint8Array;
  #given: GivenAnswer | null;
  readonly #stored: StoredValue<StoredPhone>;

  constructor(room: string) {
    this.#stored = storedJson(`tabkeeper/${room}/phone`, phoneField);
    const phone = this.#stored.read();
    const secret = phone === null ? null : fromBase64Url(phone.secret);
    this.secret = secret ?? new CryptoRandom().bytes(SECRET_BYTES);
    this.#given = phone?.given ?? null;
    // Store a new secret at once, so that a second tab that opens before the first answer finds it.
    if (secret === null) this.save(null);
  }

  get given(): GivenAnswer | null {
    return this.#given;
  }

  save(given: GivenAnswer | null): void {
    this.#given = given;
    this.#stored.update(() => ({ secret: toBase64Url(this.secret), given }));
  }

  /** Calls `listener` when another tab has answered. Returns a function that unsubscribes. */
  follow(listener: (given: GivenAnswer | null) => void): () => void {
    return this.#stored.follow(() => {
      this.#given = this.#stored.read()?.given ?? this.#given;
      listener(this.#given);
    });
  }
}

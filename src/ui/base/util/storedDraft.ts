/**
 * A draft text that the user edits, possibly in several tabs. If a button replaces the text, or a
 * tab overwrites a version that it never showed, the old text is saved in a list of earlier drafts.
 */

import { anyText, listOf, number, shape } from '../../../core/wire/fieldCodec.ts';
import { storedText, type StoredValue } from './siteData.ts';
import { storedJson } from './storedJson.ts';

const MAX_EARLIER_COUNT = 10;

export interface EarlierDraft {
  readonly text: string;
  /** Wall-clock time. */
  readonly replacedAtMs: number;
}

const earlierField = listOf(shape<EarlierDraft>({ text: anyText, replacedAtMs: number }), Infinity);

export class StoredDraft {
  readonly #text: StoredValue<string>;
  readonly #earlier: StoredValue<readonly EarlierDraft[]>;

  /** `key` must contain the version of the stored format. */
  constructor(key: string) {
    this.#text = storedText(key);
    this.#earlier = storedJson(`${key}.earlier`, earlierField);
  }

  read(): string | null {
    return this.#text.read();
  }

  /** Newest first. */
  listEarlier(): readonly EarlierDraft[] {
    return this.#earlier.read() ?? [];
  }

  /**
   * Stores `next`, or removes the draft if `next` is null. `base` is the text that `next` is an
   * edit of, if any. A stored text that differs from both is first moved to the list of earlier
   * drafts. Returns false, and leaves the draft unchanged, if the browser refuses to store it.
   */
  replace(base: string | null, next: string | null): boolean {
    const text = this.read();
    if (text !== null && text !== base && text !== next) {
      const isKept = this.#earlier.update((list) => {
        const others = (list ?? []).filter((each) => each.text !== text && each.text !== next);
        return [{ text, replacedAtMs: Date.now() }, ...others].slice(0, MAX_EARLIER_COUNT);
      });
      if (!isKept) return false;
    }
    return this.#text.update(() => next);
  }

  /** Calls `listener` after another tab has changed the draft. Returns a function that unsubscribes. */
  follow(listener: () => void): () => void {
    return this.#text.follow(listener);
  }
}

/** The editor's unsaved texts, by path. The tab keeps them across a reload. */

import { SvelteMap } from 'svelte/reactivity';
import { anyText, listOf, oneOf, shape, zxidField } from '../../../../core/wire/fieldCodec.ts';
import type { Zxid } from '../../../../core/wire/ids.ts';
import type { StoredValue } from '../../../base/util/siteData.ts';
import { storedJson } from '../../../base/util/storedJson.ts';
import { CONTENT_VIEWS, type ContentView } from '../../../views/znodes/contentViews.ts';

export interface UnsavedText {
  /** The `mzxid` of the version that the user started editing. */
  readonly mzxid: Zxid;
  readonly view: ContentView;
  readonly text: string;
}

/** What was sent, and what the field held at that moment. */
export interface Save {
  readonly bytes: Uint8Array;
  readonly text: string;
}

interface Draft extends UnsavedText {
  readonly lastSaved?: Save | null;
}

type Entry = UnsavedText & { readonly path: string };

const entriesField = listOf(
  shape<Entry>({ path: anyText, mzxid: zxidField, view: oneOf(...CONTENT_VIEWS), text: anyText }),
  Infinity,
);

export class UnsavedTexts {
  readonly all: SvelteMap<string, UnsavedText>;
  /** The drafts of the znodes that are not on screen. */
  readonly aside: Map<string, Draft>;
  readonly #stored: StoredValue<readonly Entry[]>;

  constructor(room: string) {
    this.#stored = storedJson(`tabkeeper/${room}/unsaved.1`, entriesField, 'sessionStorage');
    this.aside = new Map(this.#stored.read()?.map((entry) => [entry.path, entry]));
    this.all = new SvelteMap(this.aside);
  }

  discard(path: string): void {
    this.aside.delete(path);
    this.store(path, null);
  }

  /** Null forgets the text. Returns false if the browser refuses to store it. */
  store(path: string, unsaved: UnsavedText | null): boolean {
    if (unsaved === null) this.all.delete(path);
    else this.all.set(path, unsaved);
    return this.#stored.update((entries) => {
      const others = (entries ?? []).filter((entry) => entry.path !== path);
      if (unsaved !== null) return [...others, { ...unsaved, path }];
      return others.length === 0 ? null : others;
    });
  }
}

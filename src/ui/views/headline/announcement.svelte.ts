/** A headline that a panel of the room page sets. Create it while a component initialises. */

import { untrack } from 'svelte';
import type { RoomSnapshot } from '../../snapshot/clusterSnapshot.ts';
import type { HeadlineMessage } from './caption.ts';

const nameNews = ({ phase, leader, picture }: RoomSnapshot): string =>
  [phase.kind, leader?.epoch, picture.lastWrite, JSON.stringify(picture.news)].join();

export class Announcement {
  message: HeadlineMessage | null = $state.raw(null);
  #isResult = $state(false);
  /** The news when the room had settled after the result. */
  #news: string | null = null;

  constructor(room: { readonly snapshot: RoomSnapshot }) {
    $effect.pre(() => {
      if (!this.#isResult || this.message === null) return;
      const { snapshot } = room;
      if (snapshot.phase.kind === 'settled') this.#news ??= nameNews(snapshot);
      if (this.#news !== null && this.#news !== nameNews(snapshot))
        untrack(() => (this.message = null));
    });
  }

  /** A step stays until it is replaced, and a result until there is later news. */
  tell(message: HeadlineMessage, kind: 'step' | 'result'): void {
    this.#news = null;
    this.#isResult = kind === 'result';
    this.message = message;
  }
}

/** Remembers the headlines of the scenes that this tab has staged, for its recordings. Pure. */

import type { SceneCaption } from '../../events/recording/index.ts';

const MAX_CAPTION_COUNT = 200;

type Words = { readonly title: string; readonly detail?: string | undefined };

export class SceneCaptions {
  #captions: readonly SceneCaption[] = [];

  /** Call whenever the room changes. `words` is null outside a scene. */
  note(words: Words | null, nowMs: number): void {
    const last = this.#captions.at(-1);
    const current = last?.untilMs === Infinity ? last : undefined;
    if (current?.title === words?.title && current?.detail === words?.detail) return;
    this.#captions = this.list(nowMs).slice(1 - MAX_CAPTION_COUNT);
    if (words === null) return;
    const { title, detail } = words;
    const caption = { fromMs: nowMs, untilMs: Infinity, title, ...(detail && { detail }) };
    this.#captions = [...this.#captions, caption];
  }

  /** Lists the captions, oldest first. A caption that is still shown gets `nowMs` as its end. */
  list(nowMs: number): readonly SceneCaption[] {
    return this.#captions.map((each) => ({ ...each, untilMs: Math.min(each.untilMs, nowMs) }));
  }
}

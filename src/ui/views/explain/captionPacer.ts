/**
 * Decides which caption is on screen while time is running. A caption stays until it can have been read, unless it
 * becomes false. States that pass more quickly are summarised. Pure.
 */

import type { Caption, CaptionText } from '../../../events/text/caption.ts';

const BASE_READING_MS = 1_000;
const WORD_READING_MS = 250;
/** After this many captions in a row have turned false within `BASE_READING_MS`, `CHANGING_QUICKLY` is shown. */
const MAX_FLASH_COUNT = 2;

const CHANGING_QUICKLY: Caption = {
  title: 'A lot just happened.',
  detail: 'The cluster changed faster than you can read.',
  claims: [],
  why: '',
  reasons: [],
};

const textOf = ({ title, detail }: CaptionText): string => `${title} ${detail}`.trim();

export const readingMs = (caption: CaptionText): number =>
  BASE_READING_MS + WORD_READING_MS * textOf(caption).split(' ').length;

export interface PacedCaption {
  readonly caption: Caption;
  /** The delay after which `update` must be called again, or null if the caption is up to date. */
  readonly recheckMs: number | null;
}

export class CaptionPacer {
  #shown: { readonly caption: Caption; readonly sinceMs: number } | null = null;
  /** The summary that introduced the current state. It is not shown twice. */
  #summarised: string | null = null;
  #flashCount = 0;

  /** Forgets the caption on screen, as after a jump in time. */
  reset(): void {
    this.#shown = null;
    this.#summarised = null;
    this.#flashCount = 0;
  }

  /** Records that the present is on screen, as at a paused moment. Playback continues from it. */
  show(present: Caption, nowMs: number): void {
    this.reset();
    this.#shown = { caption: present, sinceMs: nowMs };
    this.#summarised = present.summary === undefined ? null : textOf(present.summary);
  }

  update(present: Caption, nowMs: number): PacedCaption {
    const shown = this.#shown;
    if (shown !== null) {
      if (textOf(shown.caption) === textOf(present)) {
        this.#shown = { ...shown, caption: present };
        return { caption: present, recheckMs: null };
      }
      const ageMs = nowMs - shown.sinceMs;
      const leftMs = readingMs(shown.caption) - ageMs;
      const isTrue = shown.caption.claims.every((claim) => present.claims.includes(claim));
      const isAnswered = present.isOutcome === true && shown.caption.isOutcome !== true;
      if (isTrue && leftMs > 0 && !isAnswered) return { caption: shown.caption, recheckMs: leftMs };
      this.#flashCount = ageMs < BASE_READING_MS ? this.#flashCount + 1 : 0;
    }
    const caption = this.#choose(present);
    this.#shown = { caption, sinceMs: nowMs };
    return { caption, recheckMs: caption === present ? null : readingMs(caption) };
  }

  #choose(present: Caption): Caption {
    const { summary } = present;
    const summaryText = summary === undefined ? null : textOf(summary);
    const isNew = summaryText !== this.#summarised;
    this.#summarised = summaryText;
    const caption = summary !== undefined && isNew ? { ...present, ...summary } : present;
    const mayFlash = caption.claims.length > 0 && caption.isOutcome !== true;
    return mayFlash && this.#flashCount >= MAX_FLASH_COUNT ? CHANGING_QUICKLY : caption;
  }
}

/**
 * One tab in a chaos run. Every call on it settles, at the latest when the tab or its browser is
 * gone.
 */

import type { Page } from '@playwright/test';
import type { PlainTab } from '../browser/harness/plainChromium.ts';

export interface ChaosTab {
  readonly name: string;
  readonly page: Page;
  /** Tabs of one profile share their storage. */
  readonly profile: string;
  /** The active fault, or null if the tab can be queried and given a new fault. */
  trouble: string | null;
  /** Cut off from some or all other tabs. It can still be queried. */
  isolated: boolean;
  readonly gone: boolean;
  /**
   * Like Playwright's `evaluate`, which records every call as a step and slows down as they add up.
   * Rejects if the tab closes.
   */
  ask<Argument, Result>(
    inPage: (argument: Argument) => Result,
    argument: Argument,
  ): Promise<Awaited<Result>>;
  /** Brings the tab to the foreground, which hides the previous one. */
  front(): Promise<void>;
  /** Freezes the tab as a browser does with a hidden one, so that nothing runs in it. */
  freeze(): Promise<void>;
  thaw(): Promise<void>;
  reload(): Promise<void>;
}

export class OpenTab implements ChaosTab {
  readonly name: string;
  readonly page: Page;
  readonly profile: string;
  trouble: string | null = 'opening';
  isolated = false;
  readonly #plain: PlainTab;
  readonly #goings = new Set<() => void>();
  #gone = false;

  constructor(name: string, profile: string, page: Page, plain: PlainTab) {
    this.name = name;
    this.profile = profile;
    this.page = page;
    this.#plain = plain;
  }

  get gone(): boolean {
    return this.#gone;
  }

  ask<Argument, Result>(
    inPage: (argument: Argument) => Result,
    argument: Argument,
  ): Promise<Awaited<Result>> {
    return this.whileThere(() => this.#plain.evaluate(inPage, argument));
  }

  front(): Promise<void> {
    return this.whileThere(() => this.#plain.front());
  }

  freeze(): Promise<void> {
    return this.whileThere(() => this.#plain.freeze());
  }

  thaw(): Promise<void> {
    return this.whileThere(() => this.#plain.thaw());
  }

  async reload(): Promise<void> {
    await this.whileThere(() => this.page.reload({ waitUntil: 'commit' }));
  }

  noteGone(): void {
    this.#gone = true;
    for (const going of this.#goings) going();
    this.#goings.clear();
  }

  /** Runs an action that ends the tab. Resolves once the tab is gone, whether or not it replied. */
  async end(action: () => Promise<void>): Promise<void> {
    const went = new Promise<void>((resolve) => this.#goings.add(resolve));
    if (this.#gone) return;
    await Promise.race([went, action().then(() => went)]);
  }

  /** Rejects if the tab closes before `action` finishes. */
  whileThere<Result>(action: () => Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const going = (): void => reject(new Error(`${this.name} is gone`));
      if (this.#gone) return going();
      this.#goings.add(going);
      action()
        .finally(() => this.#goings.delete(going))
        .then(resolve, reject);
    });
  }
}

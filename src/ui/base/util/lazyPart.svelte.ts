/** The state of a part of the page that loads on demand. Its owner shows `LoadError` while `hasFailed` is true. */

import { loadPart } from './loadPart.ts';

export class LazyPart<Part> {
  value: Part | null = $state.raw(null);
  hasFailed = $state(false);
  readonly #name: string;
  readonly #load: () => Promise<Part>;
  #hasStarted = false;

  constructor(name: string, load: () => Promise<Part>) {
    this.#name = name;
    this.#load = load;
  }

  /** Calling it again has no effect. */
  load(): void {
    if (this.#hasStarted) return;
    this.#hasStarted = true;
    loadPart(this.#name, this.#load, { onfailure: () => (this.hasFailed = true) }).then(
      (value) => ([this.value, this.hasFailed] = [value, false]),
      (error: unknown) => {
        this.hasFailed = true;
        reportError(error);
      },
    );
  }
}

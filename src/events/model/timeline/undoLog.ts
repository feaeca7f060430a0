/**
 * Records how to revert the changes made while reading an event. The undo steps are kept for as long as the event is.
 * Pure.
 *
 * Invariant: an event's steps run in reverse order. If an event changes a value from 1 to 2 and then to 3, undoing the
 * event restores 2 and then 1.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';

export class UndoLog {
  readonly #steps = new WeakMap<ProbeRecord, (() => void)[]>();

  add(record: ProbeRecord, step: () => void): void {
    this.#steps.set(record, [step, ...(this.#steps.get(record) ?? [])]);
  }

  /** Call this before `record` changes the value of `key`. */
  saveEntry<Key, Value>(record: ProbeRecord, map: Map<Key, Value>, key: Key): void {
    const value = map.get(key);
    this.add(record, () => (value === undefined ? map.delete(key) : map.set(key, value)));
  }

  /** Reverts the changes of one event. All later events must have been reverted. */
  undo(record: ProbeRecord): void {
    for (const step of this.#steps.get(record) ?? []) step();
    this.#steps.delete(record);
  }
}

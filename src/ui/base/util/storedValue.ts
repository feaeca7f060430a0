/**
 * A value in Web Storage that several tabs may change. It is never cached: a change starts from what is stored now, so
 * one tab cannot write its older copy over another's work.
 */

import { type Field, readOrNull, tryParseJson } from '../../../core/wire/fieldCodec.ts';
import { mayKeepData } from './siteData.ts';

/** `localStorage` belongs to the browser, and `sessionStorage` to the tab. */
type Area = 'localStorage' | 'sessionStorage';

export interface StoredValue<Value> {
  /** Null if it is missing or damaged, or if storage is forbidden. */
  read(): Value | null;
  /** A result of null removes the value. Returns false if storage is forbidden or full. */
  update(change: (stored: Value | null) => Value | null): boolean;
  /** Calls `listener` after another tab has changed the value. Returns a function that unsubscribes. */
  follow(listener: () => void): () => void;
}

export function storedText(key: string, area: Area = 'localStorage'): StoredValue<string> {
  const read = (): string | null => (mayKeepData() ? globalThis[area].getItem(key) : null);
  return {
    read,
    update(change) {
      if (!mayKeepData()) return false;
      const text = change(read());
      try {
        if (text === null) globalThis[area].removeItem(key);
        else globalThis[area].setItem(key, text);
        return true;
      } catch (error) {
        if (!(error instanceof DOMException)) throw error;
        return false;
      }
    },
    follow(listener) {
      const onstorage = (event: StorageEvent): void => {
        if (event.key === key) listener();
      };
      addEventListener('storage', onstorage);
      return () => removeEventListener('storage', onstorage);
    },
  };
}

export function storedJson<Value>(
  key: string,
  field: Pick<Field<Value>, 'read' | 'write'>,
  area?: Area,
): StoredValue<Value> {
  const text = storedText(key, area);
  const parse = (json: string | null): Value | null =>
    json === null ? null : readOrNull(field, tryParseJson(json));
  return {
    read: () => parse(text.read()),
    update: (change) =>
      text.update((json) => {
        const value = change(parse(json));
        return value === null ? null : JSON.stringify(field.write(value));
      }),
    follow: text.follow,
  };
}

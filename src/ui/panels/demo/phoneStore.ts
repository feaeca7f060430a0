/** Carries a phone's demo session over a reload. */

import {
  anyText,
  bytes,
  oneOf,
  readOrNull,
  sessionField,
  shape,
  tryParseJson,
} from '../../../core/wire/fieldCodec.ts';
import { type SavedPhone, TURN_STATES } from '../../../room/demo/phone.ts';
import { mayKeepData } from '../../base/util/siteData.ts';

const storedField = shape<SavedPhone & { readonly run: string }>({
  run: anyText,
  name: anyText,
  turn: oneOf(...TURN_STATES),
  session: shape<SavedPhone['session']>({ sessionId: sessionField, password: bytes }),
});

const storageKey = (room: string): string => `tabkeeper/${room}/demo-phone.1`;

export function savePhone(room: string, run: string, phone: SavedPhone | null): void {
  if (phone === null || !mayKeepData()) return;
  sessionStorage.setItem(storageKey(room), JSON.stringify(storedField.write({ ...phone, run })));
}

/** Removes it too. A duplicated tab gets a copy of the storage, and the two would fight over the session. */
export function takeSavedPhone(room: string, run: string): SavedPhone | null {
  if (!mayKeepData()) return null;
  const key = storageKey(room);
  const stored = readOrNull(storedField, tryParseJson(sessionStorage.getItem(key) ?? ''));
  sessionStorage.removeItem(key);
  return stored?.run === run ? stored : null;
}

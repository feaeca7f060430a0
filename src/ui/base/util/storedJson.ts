/** A JSON value in Web Storage, which is validated when it is read. */

import { type Field, readOrNull } from '../../../core/wire/fieldCodec.ts';
import { tryParseJson } from '../../../core/base/json.ts';
import { type Area, storedText, type StoredValue } from './siteData.ts';

export function storedJson<Value>(
  key: string,
  field: Pick<Field<Value>, 'read' | 'write'>,
  area?: Area,
): StoredValue<Value> {
  const text = storedText(key, area);
  const parse = (json: string | null): Value | null =>
    json === null ? null : readOrNull(field, tryParseJson(json));
  const format = (value: Value | null): string | null =>
    value === null ? null : JSON.stringify(field.write(value));
  return {
    read: () => parse(text.read()),
    write: (value) => text.write(format(value)),
    update: (change) => text.update((json) => format(change(parse(json)))),
    follow: text.follow,
  };
}

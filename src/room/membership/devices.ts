/** The kinds of device that a member can say it runs on. A fixed list, so that no member can put text on another's page. */

import { type Field, oneOf, readOrNull } from '../../core/wire/fieldCodec.ts';

const knownDeviceField = oneOf(
  'iPhone',
  'iPad',
  'Android',
  'Mac',
  'Windows',
  'Linux',
  'Chromebook',
  'Node',
);

export type Device = ReturnType<typeof knownDeviceField.read>;

/** Reads any other value as undefined, so that a later version can add a device without its messages being rejected. */
export const deviceField: Field<Device | undefined> = {
  write: (device) => device,
  read: (json) =>
    json === undefined ? undefined : (readOrNull(knownDeviceField, json) ?? undefined),
};

/** The JSON form of an active fault, for reports and events. Pure. */

import {
  type Field,
  nullable,
  number,
  oneOf,
  text,
  variants,
  whole,
} from '../core/wire/fieldCodec.ts';
import type { ActiveFault } from './faultState.ts';

/** JSON has no `Infinity`. */
const delayMs: Field<number> = {
  write: (value) => (value === Infinity ? null : value),
  read: (json) => nullable(number).read(json) ?? Infinity,
};

export const activeFaultField = variants<'kind', ActiveFault>('kind', {
  process: { server: whole, state: oneOf('frozen', 'stopped', 'crashed', 'poweredOff', 'wiped') },
  disk: { server: whole, state: oneOf('slow', 'full') },
  clock: { server: whole, offsetMs: number },
  delay: { server: whole, from: whole, delayMs },
  partition: { server: whole, from: whole },
  cutOff: { server: whole, client: text },
});

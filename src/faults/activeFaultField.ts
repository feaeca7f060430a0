/** The JSON form of an active fault, for reports and events. Pure. */

import {
  type Field,
  maybe,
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

/** The format of films has no `clientDelay`. It stores one as a `cutOff` with a delay. */
type SentFault =
  | Exclude<ActiveFault, { client: string }>
  | (Extract<ActiveFault, { kind: 'cutOff' }> & { readonly delayMs?: number | undefined });

const sentField = variants<'kind', SentFault>('kind', {
  process: { server: whole, state: oneOf('frozen', 'stopped', 'crashed', 'poweredOff', 'wiped') },
  disk: { server: whole, state: oneOf('slow', 'full') },
  clock: { server: whole, offsetMs: number },
  delay: { server: whole, from: whole, delayMs },
  partition: { server: whole, from: whole },
  cutOff: { server: whole, client: text, delayMs: maybe(delayMs) },
});

export const activeFaultField: Field<ActiveFault> = {
  write: (fault) =>
    sentField.write(fault.kind === 'clientDelay' ? { ...fault, kind: 'cutOff' } : fault),
  read: (json) => {
    const fault = sentField.read(json);
    if (fault.kind !== 'cutOff' || fault.delayMs === undefined) return fault;
    return { ...fault, kind: 'clientDelay', delayMs: fault.delayMs };
  },
};

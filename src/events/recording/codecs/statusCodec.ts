/**
 * JSON codecs for what is last known about a silent server, such as its role and where its log
 * ends. Both status reports and events use them. Pure.
 */

import type { LastRole } from '../../../core/ports/probe.ts';
import type { LastSent, LogEnd } from '../../../core/ports/serverStatus.ts';
import {
  epochField,
  listOf,
  nullable,
  oneOf,
  shape,
  whole,
  zxidField,
} from '../../../core/wire/fieldCodec.ts';
import { SERVER_STATES } from '../../../core/wire/serverStates.ts';

export const logEndField = shape<LogEnd>({ hasUpTo: zxidField, lacksAfter: nullable(zxidField) });

export const lastSentField = listOf(shape<LastSent>({ voter: whole, zxid: zxidField }));

export const lastRoleField = shape<LastRole>({
  state: oneOf(...SERVER_STATES),
  epoch: nullable(epochField),
});

export const departureField = oneOf('closed', 'crashed');

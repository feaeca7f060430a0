/** Converts a server's outline to and from JSON, and limits its size. Pure. */

import type {
  OpenConnection,
  ServerOutline,
  TxnSummary,
  ZxidRange,
} from '../../../core/ports/serverOutline.ts';
import {
  listOf,
  maybe,
  nullable,
  number,
  oneOf,
  shape,
  text,
  whole,
  zxidField,
} from '../../../core/wire/fieldCodec.ts';

export const MAX_RANGE_COUNT = 32;
/** The leader of the largest room has two connections with each of 38 servers. */
export const MAX_CONNECTION_COUNT = 96;

export const txnSummariesField = listOf(
  shape<TxnSummary>({
    zxid: zxidField,
    txnType: whole,
    path: nullable(text),
    writeType: maybe(whole),
    publicDepth: maybe(whole),
  }),
);

export const outlineField = shape<ServerOutline>({
  ranges: listOf(shape<ZxidRange>({ first: zxidField, last: zxidField }), MAX_RANGE_COUNT),
  committedZxid: maybe(zxidField),
  snapshotZxid: maybe(zxidField),
  recentTxns: txnSummariesField,
  connections: listOf(
    shape<OpenConnection>({ port: oneOf('election', 'quorum'), opener: whole, acceptor: whole }),
    MAX_CONNECTION_COUNT,
  ),
  connectionsAtMs: number,
});

/** Compares what a tab says about each server's log with the files on that server's disk, whether or not it runs. */

import {
  LOG_HEADER_BYTES,
  LOG_RECORD_HEAD_BYTES,
} from '../../../../src/core/storage/txnLogFormat.ts';
import { zxid as toZxid } from '../../../../src/core/wire/ids.ts';
import type { SimDisk } from '../../../../src/platform/sim/simDisk.ts';
import {
  describeLag,
  describeReplicas,
  listReplicas,
} from '../../../../src/ui/panels/data/marks/replicas.ts';
import { findRowCell } from '../../../../src/ui/views/logs/logRows.ts';
import type { Screen } from './simPage.ts';
import type { WatchedRoom } from './watchedRoom.ts';

/** After the session id and the cxid. */
const ZXID_OFFSET = 12;

export function* readZxids(disk: SimDisk) {
  for (const [name, bytes] of disk.durableFiles()) {
    const [, kind, hex] = /^(snapshot|log)\.([\da-f]+)$/.exec(name) ?? [];
    if (kind === 'snapshot') yield BigInt(`0x${hex}`);
    if (kind !== 'log') continue;
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    for (let at = LOG_HEADER_BYTES + LOG_RECORD_HEAD_BYTES; at < bytes.length;) {
      const length = view.getInt32(at - 4);
      if (length <= 0 || at + length >= bytes.length) break;
      yield view.getBigInt64(at + ZXID_OFFSET);
      at += length + 1 + LOG_RECORD_HEAD_BYTES;
    }
  }
}

/** For each acknowledged write, the tree's mark and the state of its cell in each row. */
export function readLogClaims({ snapshot, rows }: Screen, { writes }: WatchedRoom) {
  const logs = rows.flatMap(({ log }) => log ?? []);
  const replicas = listReplicas(snapshot);
  return writes.map(({ path, zxid: value }) => {
    const zxid = toZxid(value);
    const version = { czxid: zxid, mzxid: zxid };
    const cells = rows.map(
      (row) => [row.sid, findRowCell(row, { kind: 'txn', zxid }, logs)?.state ?? 'absent'] as const,
    );
    const [mark, note] = [describeLag(replicas, version), describeReplicas(replicas, version)];
    return { path, zxid, mark, note, cells: new Map(cells) };
  });
}

export function* checkLogClaims(
  screen: Screen,
  room: WatchedRoom,
  sids = screen.snapshot.servers.map(({ sid }) => sid),
) {
  const { headline, picture } = screen;
  const claims = readLogClaims(screen, room);
  const names = (text: string | undefined, sid: number) => text?.match(/\d+/g)?.includes(`${sid}`);
  for (const sid of sids) {
    const disk = room.diskOf(sid);
    if (disk === undefined) continue;
    const zxids = [...readZxids(disk.files)];
    const has = (zxid: bigint) => zxids.some((one) => one >= zxid);
    if (names(/[^.]* missed it/.exec(headline)?.[0], sid) && has(picture.lastWrite ?? 0n))
      yield `"${headline}", but server ${sid} has it`;
    for (const { path, zxid, mark, cells } of claims) {
      if (names(mark, sid) && has(zxid)) yield `${path} is not ${mark}`;
      const state = cells.get(sid) ?? 'unknown';
      // A write of which this tab has not heard has no column.
      const isDrawn = [...cells.values()].some((one) => one !== 'absent' && one !== 'unknown');
      const isShownAbsent = state === 'absent' || state === 'removed';
      if (isDrawn && state !== 'unknown' && isShownAbsent === has(zxid))
        yield `the log of server ${sid} shows ${path} as ${state}`;
    }
  }
}

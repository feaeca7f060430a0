/** Helpers for the texts of steps, and the notes that explain ZooKeeper's rules beside them. Pure. */

import { serverListTitle } from '../sentence.ts';
import type { Evidence } from './replay.ts';

/** Chooses the singular or plural sentence, and replaces `{Servers}` in it with `Server 1` or `Servers 1 and 2`. */
export const plural = (sids: readonly number[], one: string, many: string): string =>
  (sids.length === 1 ? one : many).replace('{Servers}', serverListTitle(sids));

/** `0.4 ms`, `174 ms`, `10.2 s` */
export function durationText(durationMs: number): string {
  if (durationMs >= 999.5) return `${Number((durationMs / 1_000).toFixed(2))} s`;
  return `${Number(durationMs.toFixed(durationMs < 10 ? 1 : 0))} ms`;
}

export const note = (heading: string, text: string): Evidence => ({ kind: 'note', heading, text });

export const NOTES = {
  leader: note(
    'Why a leader is needed',
    'Only the leader puts writes in order. A server that loses its leader disconnects its clients and looks for a new one. It accepts no writes until it has one.',
  ),
  silence: note(
    'Why silence takes longer to notice',
    'A server that is frozen or cut off closes no connections, so it looks the same as a slow one. The others find out only when a timeout expires.',
  ),
  majority: note(
    'Why it takes a majority',
    'Any two majorities share a server. So the two sides of a split cannot both commit writes, and each committed write is known to at least one server that elects the next leader.',
  ),
  connection: note(
    'One connection for each pair',
    'Any server may dial another to send its vote. To avoid duplicates, only a connection opened by the higher id is kept. A call from the lower id just asks the other server to call back.',
  ),
  round: note(
    'Rounds are not epochs',
    'A server starts a new round each time it looks for a leader, counting from 1 after a restart. Only votes of the same round are counted together.',
  ),
  existingLeader: note(
    'A working leader is not replaced',
    'Servers that have a leader answer a vote by naming that leader. Once a majority names it, including the leader itself, the newcomer joins it, even if its own id is higher.',
  ),
  epoch: note(
    'Why a new epoch',
    'An epoch is one leader’s term, and the first half of each zxid (transaction id) that it assigns. Once a majority has accepted the new epoch, an earlier leader can no longer get a new write committed.',
  ),
  observer: note(
    'Observers do not vote',
    'An observer asks the voters who leads. It receives every committed write and serves clients, but never counts towards a majority.',
  ),
} as const;

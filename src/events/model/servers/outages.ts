/** Finds the events at which a server really went away or resumed, among the repeated and outdated reports of a room. Pure. */

import type { ProcessVerb } from '../../../core/ports/command.ts';
import type { ProbeEvent } from '../../../core/ports/probe.ts';
import { readProcessCommand } from '../../recording/recordedFaults.ts';
import type { Entry } from '../timeline/causalOrder.ts';
import { findLateKeepAlives } from '../timeline/lateKeepAlives.ts';

export type Absence =
  | 'closed'
  | 'crashed'
  | 'stopped'
  | 'poweredOff'
  | 'frozen'
  | 'silent'
  | 'notStarted'
  | 'unknown';

export interface Outage {
  readonly sid: number;
  /** Null if a frozen server resumes. */
  readonly absence: Exclude<Absence, 'notStarted' | 'unknown'> | null;
}

export type Outages = ReadonlyMap<Entry, Outage>;

/** How wrong a clock's offset can be while few messages have corrected it. */
const CLOCK_ERROR_MS = 1_000;

const COMMANDS: Readonly<Record<ProcessVerb, Outage['absence'] | undefined>> = {
  start: undefined,
  stop: 'stopped',
  crash: 'crashed',
  powerOff: 'poweredOff',
  freeze: 'frozen',
  thaw: null,
  wipe: 'crashed',
};

function reportedAbsence(event: ProbeEvent): Outage['absence'] | undefined {
  if (event.type === 'seat') {
    if (event.seat?.state !== null) return undefined;
    const { presence } = event.seat;
    if (presence === 'here') return 'stopped';
    return presence === 'closed' || presence === 'crashed' ? presence : undefined;
  }
  if (event.type !== 'presence' || event.state === 'here') return undefined;
  return event.state === 'cutOff' ? 'silent' : event.state;
}

export function findOutages(entries: readonly Entry[]): Outages {
  const outages = new Map<Entry, Outage>();
  const down = new Set<number>();
  const frozen = new Set<number>();
  const hasRun = new Set<number>();
  /** Reports that the server's next event may still disprove. */
  const unconfirmed = new Map<number, Entry>();
  /**
   * Unconfirmed reports of silence. A tab is often silent for a moment, so silence is an outage only once a follower
   * gives up on that server.
   */
  const silences = new Map<number, Entry>();
  /**
   * For each server that has left, the tabs that have seen it return. This is needed because the
   * server's own events about its return may have been lost with its tab.
   */
  const witnesses = new Map<number, Set<bigint>>();
  const late = findLateKeepAlives(entries);
  for (const entry of entries) {
    const { event } = entry.record;
    const command = readProcessCommand(event);
    if (event.type === 'deed' && event.faults && command !== null) {
      const absence = COMMANDS[command.verb];
      const [sid] = command.servers;
      if (sid !== undefined && command.verb === 'start' && down.delete(sid)) hasRun.delete(sid);
      if (absence === undefined || sid === undefined) continue;
      if (witnesses.get(sid)?.size) {
        down.delete(sid);
        unconfirmed.delete(sid);
      }
      witnesses.delete(sid);
      // The room may have reported the server as gone just before it recorded the command. Use the earlier event.
      const report = unconfirmed.get(sid);
      if (report !== undefined || !down.has(sid)) outages.set(report ?? entry, { sid, absence });
      unconfirmed.delete(sid);
      silences.delete(sid);
      frozen.delete(sid);
      if (absence !== null) (absence === 'frozen' ? frozen : down).add(sid);
    } else if (event.type === 'presence' || event.type === 'seat') {
      const sid = Number(event.peer);
      const absence = command === null ? reportedAbsence(event) : COMMANDS[command.verb];
      if (event.type === 'presence' && event.state === 'here') {
        silences.delete(sid);
        witnesses.get(sid)?.add(entry.record.sid);
      } else if (event.type === 'presence' && witnesses.get(sid)?.has(entry.record.sid))
        down.delete(sid);
      if (absence === undefined || down.has(sid)) continue;
      if (event.type === 'seat' && !hasRun.has(sid)) continue;
      if (absence === 'silent') {
        const first = silences.get(sid);
        if (!frozen.has(sid) && (first === undefined || (late.has(first) && !late.has(entry))))
          silences.set(sid, entry);
        continue;
      }
      outages.set(entry, { sid, absence });
      if (absence !== null && absence !== 'frozen') down.add(sid);
      if (command !== null) continue;
      unconfirmed.set(sid, entry);
      witnesses.set(sid, new Set());
    } else if (event.topic !== 'room') {
      const sid = Number(entry.record.sid);
      const isStart =
        event.type === 'loaded' || (event.type === 'state' && event.cause.kind === 'started');
      const report = unconfirmed.get(sid);
      // A leader's quorum check after a report of its departure proves the report wrong. But the
      // clocks differ, so a check just after the report may really have come before it. Ignore such
      // a check: a leader that is still running will check again.
      const isCheck =
        event.type === 'pingCheck' && entry.atMs > (report?.atMs ?? -Infinity) + CLOCK_ERROR_MS;
      const isAlive = event.topic === 'election' || isCheck || event.type === 'upToDate';
      if (isAlive && report !== undefined) outages.delete(report);
      if (isStart || (isAlive && report !== undefined)) {
        down.delete(sid);
        frozen.delete(sid);
        unconfirmed.delete(sid);
        witnesses.delete(sid);
      }
      if (isStart) hasRun.delete(sid);
      if (isAlive) hasRun.add(sid);
      if (event.type === 'stopped' && !down.has(sid)) {
        outages.set(entry, { sid, absence: 'stopped' });
        down.add(sid);
      }
      if (event.type !== 'state' || event.cause.kind !== 'leaderLost') continue;
      const leader = Number(event.cause.leader);
      const silence = down.has(leader) ? undefined : silences.get(leader);
      // If the link stayed up and no timeout ran out, something else closed the connection, such as a crash.
      if (silence !== undefined && (!late.has(silence) || event.cause.timeoutMs !== undefined))
        outages.set(silence, { sid: leader, absence: 'silent' });
    }
  }
  return outages;
}

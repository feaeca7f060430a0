/** Finds the events at which a server really went away or resumed, among the repeated and outdated reports of a room. Pure. */

import type { PresenceVerb, ProbeEvent } from '../../core/ports/probe.ts';
import type { Entry } from '../causalOrder.ts';
import type { Absence } from './replay.ts';

export interface Outage {
  readonly sid: number;
  /** Null if a frozen server resumes. */
  readonly absence: Exclude<Absence, 'notStarted' | 'unknown'> | null;
}

export type Outages = ReadonlyMap<Entry, Outage>;

const COMMANDS: Readonly<Record<PresenceVerb, Outage['absence'] | undefined>> = {
  start: undefined,
  stop: 'stopped',
  crash: 'crashed',
  powerOff: 'poweredOff',
  freeze: 'frozen',
  thaw: null,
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
  const hasRun = new Set<number>();
  /** Reports that the server's next event may still disprove. */
  const unconfirmed = new Map<number, Entry>();
  /** A tab is often silent for a moment. That counts only once a follower gives up on it. */
  const silences = new Map<number, Entry>();
  for (const entry of entries) {
    const { event } = entry.record;
    if (event.type === 'presence' || event.type === 'seat') {
      const sid = Number(event.peer);
      const command = event.type === 'presence' ? event.byHand : undefined;
      const absence = command === undefined ? reportedAbsence(event) : COMMANDS[command];
      if (event.type === 'presence' && event.state === 'here') silences.delete(sid);
      if (absence === undefined || down.has(sid)) continue;
      if (event.type === 'seat' && !hasRun.has(sid)) continue;
      if (absence === 'silent') {
        silences.set(sid, silences.get(sid) ?? entry);
        continue;
      }
      outages.set(entry, { sid, absence });
      if (absence !== null && absence !== 'frozen') down.add(sid);
      if (command === undefined) unconfirmed.set(sid, entry);
    } else if (event.topic !== 'room') {
      const sid = Number(entry.record.sid);
      const isStart =
        event.type === 'loaded' || (event.type === 'state' && event.cause.kind === 'started');
      const isAlive =
        event.topic === 'election' || event.type === 'pingCheck' || event.type === 'upToDate';
      const report = unconfirmed.get(sid);
      if (isAlive && report !== undefined) outages.delete(report);
      if (isStart || (isAlive && report !== undefined)) {
        down.delete(sid);
        unconfirmed.delete(sid);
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
      if (silence !== undefined) outages.set(silence, { sid: leader, absence: 'silent' });
    }
  }
  return outages;
}

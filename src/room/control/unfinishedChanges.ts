/**
 * Tracks the proposed voters of reconfigurations that may still take effect. A server that has
 * logged such a proposal needs a majority of the proposed voters for its next election. So a wipe
 * must leave a majority of those voters with their data too.
 */

import type { RosterEntry } from '../membership/seats/roster.ts';
import { seatSid, type ServerReport } from '../membership/signalling/messages.ts';
import { isTrusted, type WipesWorld } from './wipedServers.ts';

export type VoterSet = readonly number[];

export class UnfinishedChanges {
  readonly #roster: WipesWorld['roster'];
  readonly #sid: number;
  /**
   * The proposed voters that each voter has logged. An entry is kept when its server stops
   * reporting, because the change is still on that server's disk.
   */
  readonly #logged = new Map<number, VoterSet>();
  /** The proposed voters of each reconfiguration that our server, as the leader, has started. */
  readonly #intended = new Set<VoterSet>();
  readonly #reported = new WeakMap<RosterEntry, readonly VoterSet[]>();
  /**
   * The version of the current configuration. A newer configuration ends every change that was
   * based on this version.
   */
  #version: string | null = null;
  #hasSeenLeader = false;
  readonly #haveSeenLeader = new WeakSet<RosterEntry>();

  constructor({ roster, sid }: WipesWorld) {
    this.#roster = roster;
    this.#sid = sid;
  }

  /**
   * The unfinished reconfigurations that this member knows first-hand. Only these are reported to
   * others. Otherwise members would keep a finished one alive by echoing it to each other.
   */
  get own(): readonly VoterSet[] {
    const sets = [...this.#intended, ...this.#logged.values()];
    return [...new Map(sets.map((voters) => [voters.join(), voters])).values()];
  }

  get all(): readonly VoterSet[] {
    const members = [...this.#roster.members.values()].filter(
      (each) => isTrusted(each) && !each.silent,
    );
    return [...this.own, ...members.flatMap((member) => this.#reported.get(member) ?? [])];
  }

  /** Whether a leader has served since this member loaded. Until then, it cannot know what absent voters have logged. */
  get hasSeenLeader(): boolean {
    return this.#hasSeenLeader;
  }

  /** Whether we or one of these members {@link hasSeenLeader}. */
  anyHasSeenLeader(members: readonly RosterEntry[]): boolean {
    return this.#hasSeenLeader || members.some((member) => this.#haveSeenLeader.has(member));
  }

  receive(from: RosterEntry, sets: readonly VoterSet[] = [], hasSeenLeader = false): void {
    if (hasSeenLeader) this.#haveSeenLeader.add(from);
    this.#reported.set(from, sets);
  }

  /**
   * Registers a change that the leader is about to propose. Call the returned function when the
   * change has ended, or when our server's report shows its outcome.
   */
  intend(voters: VoterSet): () => void {
    this.#intended.add(voters);
    return () => void this.#intended.delete(voters);
  }

  /** Call when a report or the voters may have changed. */
  update(): void {
    const { members, report, voters } = this.#roster;
    if (this.#version !== voters.current.version) this.#logged.clear();
    this.#version = voters.current.version;
    this.#observe(this.#sid, report);
    for (const member of members.values()) {
      if (isTrusted(member) && !member.silent)
        this.#observe(seatSid(member.state.seat), member.state.report);
    }
  }

  /**
   * Records the unfinished change in a server's report. A server that is still loading also reports
   * no change, so only a serving server's report proves that there is none.
   */
  #observe(sid: number | null, report: ServerReport | null): void {
    if (sid === null || report === null || !this.#roster.voters.has(sid)) return;
    this.#hasSeenLeader ||= report.state === 'LEADING' && report.serving;
    if (report.nextVoters !== undefined) this.#logged.set(sid, report.nextVoters);
    else if (report.serving) this.#logged.delete(sid);
  }
}

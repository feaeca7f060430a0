/** A quorum is more than half of the voters (`QuorumMaj`). */

import { isRuleOff, type RuleSwitches } from '../base/ruleSwitches.ts';
import type { Sid } from '../wire/ids.ts';
import type { QuorumServer } from './quorumServer.ts';
import { memberLines, sortMembers, versionLine, type QuorumVerifier } from './quorumVerifier.ts';

export class QuorumMaj implements QuorumVerifier {
  readonly version: bigint;
  readonly allMembers: ReadonlyMap<Sid, QuorumServer>;
  readonly votingMembers: ReadonlyMap<Sid, QuorumServer>;
  readonly observingMembers: ReadonlyMap<Sid, QuorumServer>;
  readonly #text: string;

  constructor(servers: Iterable<QuorumServer>, version = 0n) {
    const members = sortMembers(servers);
    this.version = version;
    this.allMembers = members.all;
    this.votingMembers = members.voting;
    this.observingMembers = members.observing;
    this.#text = [...memberLines(members.all), versionLine(version)].join('\n');
  }

  /** 1 for every server, as in ZooKeeper: any voter may lead. */
  weight(_sid: Sid): number {
    return 1;
  }

  containsQuorum(acks: ReadonlySet<Sid>, switches?: RuleSwitches): boolean {
    // ZooKeeper compares only the size, and relies on its callers to leave observers out.
    if (isRuleOff(switches, 'fix-2959')) return acks.size * 2 > this.votingMembers.size;
    const counted = isRuleOff(switches, 'observers') ? this.allMembers : this.votingMembers;
    let count = 0;
    for (const sid of acks) if (counted.has(sid)) count++;
    if (isRuleOff(switches, 'majority')) return count * 2 >= this.votingMembers.size;
    return count * 2 > this.votingMembers.size;
  }

  toString(): string {
    return this.#text;
  }
}

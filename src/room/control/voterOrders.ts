/** Turns a page's changes of the voters into a signed order for the leader's tab. */

import type { MembershipCommand } from '../../core/ports/command.ts';
import type { ReconfigRequest } from '../../core/wire/clientRequests.ts';
import { toReconfigRequest } from '../../faults/membershipCommand.ts';
import { formatSeatLine, membershipVersion } from '../membership/seats/roomMembership.ts';
import {
  NO_LEADER,
  previewVoterChange,
  type Refusal,
  UNKNOWN_OUTCOME,
  type VoterChangePreview,
  votersAfter,
} from '../membership/seats/voterChange.ts';
import { NO_RIGHT_REFUSAL } from './controlMessages.ts';
import { MAX_RECONFIG_MS } from './deadlines.ts';
import type { SignedOrders } from './signedOrders.ts';
import { type ControlWorld, mapTabs } from './controlWorld.ts';

export class VoterOrders {
  readonly #world: ControlWorld;
  /** The room's initial number of voters. */
  readonly #servers: number;
  readonly #mayControl: boolean;
  readonly #orders: SignedOrders;

  constructor(world: ControlWorld, servers: number, mayControl: boolean, orders: SignedOrders) {
    this.#world = world;
    this.#servers = servers;
    this.#mayControl = mayControl;
    this.#orders = orders;
  }

  preview(command: MembershipCommand): VoterChangePreview {
    const { roster } = this.#world;
    const { sids } = roster.voters;
    const after = votersAfter(this.#servers, sids, command);
    return previewVoterChange(sids, after, roster.occupiedSeats());
  }

  change(command: MembershipCommand): Promise<Refusal | null> {
    const { current } = this.#world.roster.voters;
    const voters = votersAfter(this.#servers, current.voters, command);
    const observers = current.voters.filter((sid) => !voters.includes(sid));
    const before = { voters: current.voters, observers: [] };
    return this.reconfigure(
      toReconfigRequest(before, { voters, observers }, formatSeatLine, membershipVersion(current)),
    );
  }

  async reconfigure(request: ReconfigRequest): Promise<Refusal | null> {
    if (!this.#mayControl) return NO_RIGHT_REFUSAL;
    const leader = this.#world.leader();
    const tab = leader === null ? undefined : mapTabs(this.#world).get(leader);
    if (tab === undefined) return NO_LEADER;
    const reconfig = { ...request, curConfigId: String(request.curConfigId) };
    const order = { line: 'reconfig', by: this.#world.sid, durationMs: 0, servers: [], reconfig };
    const result = await this.#orders.send(tab, order, MAX_RECONFIG_MS);
    return result.kind === 'answered' ? result.refusal : UNKNOWN_OUTCOME;
  }
}

/** Turns a page's fault commands into signed orders for the servers that they concern. */

import type { Fault } from '../../core/ports/command.ts';
import { FaultError, formatFault, readFault } from '../../faults/fault.ts';
import { readMembershipCommand } from '../../faults/membershipCommand.ts';
import type { RoomFault } from '../membership/admin.ts';
import type { ControlKey } from '../membership/invites/control.ts';
import type { TabId } from '../membership/signalling/messages.ts';
import { type FaultOrder, NO_RIGHT } from './controlMessages.ts';
import { MAX_ORDER_MS, MAX_WIPE_MS } from './deadlines.ts';
import { outlivesTab } from './faultCommands.ts';
import { needsOpenSession, routeFault } from './faultRouting.ts';
import { MAX_FAULT_MS } from './sharedFaults.ts';
import { describeResult, type SignedOrders } from './signedOrders.ts';
import type { WipeGuard } from './wipeGuard.ts';
import { type ControlWorld, mapTabs } from './controlWorld.ts';
import type { VoterOrders } from './voterOrders.ts';

/** Default duration of a fault. */
const FAULT_MS = 60_000;

interface Parts {
  readonly orders: SignedOrders;
  readonly voterOrders: VoterOrders;
  readonly wipeGuard: WipeGuard;
  isAsleep(tab: TabId | null): boolean;
}

export class FaultOrders {
  readonly #world: ControlWorld;
  /** Null without the right to control the room. */
  readonly #key: ControlKey | null;
  readonly #parts: Parts;

  constructor(world: ControlWorld, key: ControlKey | null, parts: Parts) {
    this.#world = world;
    this.#key = key;
    this.#parts = parts;
  }

  /**
   * Ends the crashes and client cuts that the demo has injected, no matter which tab sent them.
   * Resolves like {@link give}.
   */
  async endDemoFaults(listed: readonly RoomFault[]): Promise<string | null> {
    const faults = listed.flatMap(({ isDemo, active }) => (isDemo === true && active) || []);
    if (faults.length === 0) return null;
    const key = this.#key;
    if (key === null) return NO_RIGHT;
    const { sharedFaults, sid } = this.#world;
    // Heal would end the cut, but also every other fault. Instead, replace the cut with a new
    // command for the same client that has a duration of zero.
    for (const client of new Set(
      faults.flatMap((fault) => (fault.kind === 'cutOff' ? fault.client : [])),
    )) {
      const line = formatFault({ verb: 'cut', client });
      const command = sharedFaults.prepare({
        line,
        by: sid,
        durationMs: 0,
        servers: sharedFaults.servers,
      });
      sharedFaults.add(command, key.sign(JSON.stringify(command)));
      sharedFaults.announce(command);
    }
    const servers = faults.flatMap(({ kind, server }) => (kind === 'process' ? server : []));
    return servers.length === 0 ? null : this.give(formatFault({ verb: 'start', servers }));
  }

  /** Resolves with null, or with a message for the user. The line may also change the voters. */
  async give(line: string, wantedMs?: number, isDemo = false): Promise<string | null> {
    if (this.#key === null) return NO_RIGHT;
    const durationMs = wantedMs === Infinity ? MAX_FAULT_MS : (wantedMs ?? FAULT_MS);
    const timed = Number.isFinite(wantedMs) ? { isTimed: true } : {};
    if (!(durationMs > 0 && durationMs <= MAX_FAULT_MS)) {
      return `A fault lasts 1 to ${MAX_FAULT_MS} ms, not ${durationMs}.`;
    }
    const named = new Set([...this.#world.sharedFaults.servers, ...mapTabs(this.#world).keys()]);
    const servers = [...named].sort((one, other) => one - other);
    try {
      const command = readMembershipCommand(line);
      if (command !== null) return (await this.#parts.voterOrders.change(command))?.text ?? null;
      const fault = readFault(line, servers);
      if (fault.verb === 'wipe') this.#parts.wipeGuard.checkOrder(fault.servers);
      const order = {
        line,
        by: this.#world.sid,
        durationMs,
        servers,
        ...timed,
        ...(isDemo && { isDemo }),
      };
      return await this.#inject(fault, order, this.#key);
    } catch (error) {
      if (error instanceof FaultError) return error.message;
      throw error;
    }
  }

  async #inject(fault: Fault, order: FaultOrder, key: ControlKey): Promise<string | null> {
    const { sharedFaults } = this.#world;
    const command = outlivesTab(fault) ? sharedFaults.prepare(order) : null;
    const signed = command === null ? null : key.sign(JSON.stringify(command));
    const sent =
      signed === null
        ? { ...order, number: sharedFaults.nextNumber() }
        : { ...order, command: signed };
    return routeFault(fault, order.servers, this.#world.leader(), {
      checksSession: needsOpenSession(fault, sharedFaults),
      accepted: () => {
        if (command === null || signed === null) return;
        sharedFaults.add(command, signed);
        sharedFaults.announce(command);
      },
      ask: async (sid, isCheck) => {
        const tab = mapTabs(this.#world).get(sid);
        // An absent server is no error for a signed, lasting fault. The server receives that fault
        // when it returns.
        const mayBeAway = command !== null && !isCheck;
        if (tab === undefined) {
          return mayBeAway || fault.verb === 'break'
            ? null
            : `Server ${sid} is not in the room. Open its tab to start it.`;
        }
        if (fault.verb === 'wipe') return this.#orderWipe(sid, tab, sent);
        const result = await this.#parts.orders.send(
          tab,
          sent,
          MAX_ORDER_MS,
          () => mayBeAway && this.#parts.isAsleep(tab),
        );
        const isAway = mayBeAway && result.kind === 'lostContact';
        return isAway ? null : describeResult(`Server ${sid}`, result);
      },
    });
  }

  async #orderWipe(sid: number, tab: TabId | null, order: FaultOrder): Promise<string | null> {
    const settled = this.#parts.wipeGuard.wiped.ordered(sid);
    const result = await this.#parts.orders.send(tab, order, MAX_WIPE_MS);
    settled(result.kind === 'answered');
    return describeResult(`Server ${sid}`, result);
  }
}

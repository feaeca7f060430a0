/** Counts what happened in chaos runs. Anything that never happens is a gap in the faults or the client load. */

import type { ProbeRecord } from '../../src/core/ports/probe.ts';
import type { Sid } from '../../src/core/wire/ids.ts';
import { PacketType, packetTypeName } from '../../src/core/wire/quorumPackets.ts';
import type { Simulation } from '../../src/platform/sim/simWorld.ts';
import { FAULT_KINDS, FAULT_NAMES } from './fault.ts';
import type { PlanOptions } from './runPlan.ts';

export class Coverage {
  readonly #counts = new Map<string, number>();
  readonly #states = new Map<Sid, string>();

  get counts(): ReadonlyMap<string, number> {
    return this.#counts;
  }

  count(what: string, by = 1): void {
    this.#counts.set(what, (this.#counts.get(what) ?? 0) + by);
  }

  add(counts: Iterable<readonly [string, number]>): void {
    for (const [what, count] of counts) this.count(what, count);
  }

  watch(simulation: Simulation): void {
    simulation.network.congested = (what) => this.count(`slow reader: its writer ${what}`);
    simulation.subscribe(['peer', 'zab', 'packet', 'storage', 'session', 'election'], (record) =>
      this.#observe(record),
    );
  }

  #observe({ sid, event }: ProbeRecord): void {
    switch (event.topic) {
      case 'packet':
        if (event.type === 'sent') this.count(PACKETS[event.packetType] ?? 'packet: unknown type');
        return;
      case 'peer':
        if (event.type === 'state') {
          if (event.cause.kind === 'leaderLost') this.#countGivenUp(event.cause.reason);
          const before = this.#states.get(sid) ?? 'none';
          this.#states.set(sid, event.state);
          this.count(
            event.cause.kind === 'started'
              ? 'state: started'
              : `state: ${before} to ${event.state} (${event.cause.kind})`,
          );
        } else if (event.type === 'stopped') this.count('peer: stopped');
        return;
      case 'zab':
        if (event.type === 'syncChosen') this.count(`sync: ${event.sync}`);
        else if (event.type === 'established') this.count('zab: established');
        else if (event.type === 'learnerDropped') {
          this.count('zab: learnerDropped');
          this.#countGivenUp(event.reason);
        }
        return;
      case 'storage':
        this.count(`storage: ${event.type}`);
        return;
      case 'session':
        this.count(`session: ${event.type}`);
        return;
      case 'election':
        if (
          event.type === 'roundAdopted' ||
          event.type === 'decided' ||
          event.type === 'timedOut'
        ) {
          this.count(`election: ${event.type}`);
        }
        return;
      case 'connection':
      case 'txn':
      case 'request':
      case 'room':
        return;
    }
  }

  #countGivenUp(reason: string): void {
    if (reason.endsWith('bytes wait to be sent')) this.count('slow reader: its writer disconnects');
  }

  /** Expected occurrences that were never counted. */
  gaps({ reconfig }: Pick<PlanOptions, 'reconfig'>): readonly string[] {
    const usual = EXPECTED.filter((what) => !RECONFIG.includes(what));
    // Runs with `reconfig` never change the members by hand.
    const dynamic = [...usual.filter((what) => !/changeMembers|^members:/.test(what)), ...RECONFIG];
    return (reconfig ? dynamic : usual).filter((what) => !this.#counts.has(what));
  }
}

const PACKETS: readonly string[] = Array.from(
  { length: Math.max(...Object.values(PacketType)) + 1 },
  (_, type) => `packet: ${packetTypeName(type)}`,
);

/** Every variant of every fault, and its expected effects. */
const FAULTS = FAULT_NAMES.flatMap((name) => {
  const { forms, effects = [] } = FAULT_KINDS[name];
  const names = forms?.all.map((form) => `${name} ${form}`) ?? [name];
  return [...names.map((each) => `fault: ${each}`), ...effects];
});

/** Only expected in runs with `--reconfig`. */
const RECONFIG: readonly string[] = [
  'fault: reconfig',
  'packet: COMMITANDACTIVATE',
  'packet: INFORMANDACTIVATE',
  'reconfig: acknowledged',
  'reconfig: no quorum in the new configuration',
  'reconfig: crash while in flight',
  'reconfig: partition while in flight',
  'reconfig: restart at the commit',
  'state: LEADING to FOLLOWING (reconfigured)',
  'state: LEADING to OBSERVING (reconfigured)',
  'state: LEADING to LOOKING (reconfigured)',
  'state: FOLLOWING to LEADING (reconfigured)',
  'state: FOLLOWING to OBSERVING (reconfigured)',
  'state: OBSERVING to FOLLOWING (reconfigured)',
  'state: LOOKING to LOOKING (reconfigured)',
];

const EXPECTED: readonly string[] = [
  ...FAULTS,
  'history: linearizable',
  'checked: replay of a prefix of a disk',
  ...Object.values(PacketType).map((type) => `packet: ${packetTypeName(type)}`),
  // TRUNC+DIFF needs a learner with a zxid gap within an epoch, which correct servers never produce.
  ...['DIFF', 'TRUNC', 'SNAP'].map((sync) => `sync: ${sync}`),
  'state: LOOKING to LEADING (elected)',
  'state: LOOKING to LEADING (joined)',
  'state: LOOKING to FOLLOWING (elected)',
  'state: LOOKING to FOLLOWING (joined)',
  'state: LOOKING to OBSERVING (joined)',
  'state: LEADING to LOOKING (steppedDown)',
  'state: LEADING to LOOKING (epochNotAgreed)',
  'state: LEADING to LOOKING (counterExhausted)',
  'state: FOLLOWING to LOOKING (leaderLost)',
  'state: FOLLOWING to LOOKING (olderEpoch)',
  'state: OBSERVING to LOOKING (leaderLost)',
  ...['opened', 'reattached', 'expired', 'closing', 'closed', 'moved', 'disconnected'].map(
    (type) => `session: ${type}`,
  ),
  ...[
    'loaded',
    'tailCut',
    'snapshotStarted',
    'snapshotTaken',
    'snapshotRejected',
    'snapshotInstalled',
    'truncated',
    'purged',
    'epochWritten',
    'failed',
  ].map((type) => `storage: ${type}`),
  ...[
    'create',
    'set',
    'delete',
    'read',
    'synced read',
    'watch set',
    'watch fired',
    'child watch set',
    'child watch fired',
    'watches set again',
    'ephemeral',
    'sequential',
    'multi',
    'container',
    'time to live',
    'permission denied',
    'quota',
    'condition met',
    'condition not met',
    'watches all below a node',
    'reads slowly',
    'session opened',
    'session renewed',
    'session expired',
    'session closed',
    'session abandoned',
    'session moved',
    'write on an old connection',
    'connection lost',
  ].map((what) => `client: ${what}`),
  ...['started', 'write refused', 'read of a committed state', 'read of an uncommitted state'].map(
    (what) => `read-only: ${what}`,
  ),
];

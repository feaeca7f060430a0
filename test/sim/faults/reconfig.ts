/** An operator changes the membership of the running ensemble, sometimes with a fault aimed at that moment. */

import { writeAuthPacket, writeReconfigRequest } from '../../../src/core/wire/clientRequests.ts';
import type { ReconfigRequest } from '../../../src/core/wire/clientRequests.ts';
import { ErrorCode } from '../../../src/core/wire/errorCodes.ts';
import { type Sid, sid as sidOf } from '../../../src/core/wire/ids.ts';
import { OpCode } from '../../../src/core/wire/opCodes.ts';
import { encodeUtf8 } from '../../../src/core/wire/utf8.ts';
import { serverLine, SUPER_USER } from '../../../src/platform/sim/members.ts';
import { RunViolation } from '../../../src/platform/sim/invariantChecks.ts';
import { SimClient } from '../../../src/platform/sim/simClient.ts';
import type { SimRandom } from '../../../src/platform/sim/simRandom.ts';
import { groupLines } from './changeMembers.ts';
import type { FaultContext } from './faultContext.ts';
import { type FaultKind, msText } from './faultKind.ts';

export interface Reconfig {
  /** The `server.N` lines of the new configuration. */
  readonly servers: readonly string[];
  /** Without group lines, the request may list only the differences. */
  readonly groups: readonly string[];
  readonly isIncremental: boolean;
  /** Selects the server that the operator connects to. */
  readonly pick: number;
  readonly strike: Strike | 'restart' | null;
}

/** A fault that follows the leader's proposal. */
interface Strike {
  readonly afterMs: number;
  readonly kind: 'crash' | 'partition';
  /** Crashed, or cut off from the others. 0 stands for the leader. */
  readonly servers: readonly number[];
}

const SESSION_TIMEOUT_MS = 1_000;
/** How long a strike waits for the proposal, and how long its servers stay down. */
const STRIKE_MS = 500;
/** Long enough for restarted servers to elect a leader and write. */
const RESTART_MS = 2_000;

const OUTCOMES: ReadonlyMap<number, string> = new Map([
  [ErrorCode.Ok, 'reconfig: acknowledged'],
  [ErrorCode.NewConfigNoQuorum, 'reconfig: no quorum in the new configuration'],
  [ErrorCode.ReconfigInProgress, 'reconfig: another is in progress'],
  [ErrorCode.BadVersion, 'reconfig: the configuration has changed meanwhile'],
  [ErrorCode.SessionExpired, 'reconfig: session expired'],
  [ErrorCode.SessionMoved, 'reconfig: session moved'],
]);

export const reconfig: FaultKind<Reconfig> = {
  text: ({ servers, groups, strike }) => {
    const members = [...servers, ...groups].join(', ');
    if (strike === null) return `reconfig to ${members}`;
    if (strike === 'restart') return `reconfig to ${members}; the old voters restart at the commit`;
    const targets = strike.servers.map((sid) => (sid === 0 ? 'the leader' : sid)).join(', ');
    return `reconfig to ${members}; ${strike.kind} of ${targets} ${msText(strike.afterMs)} after the proposal`;
  },
  inject: (fault, context) => {
    const { ensemble } = context;
    const serving = ensemble.sids.filter((sid) => ensemble.serving(sid));
    const server = serving[fault.pick % serving.length];
    if (server === undefined) return false;
    if (fault.strike === 'restart') restartAtCommit(context);
    else if (fault.strike !== null) aim(fault.strike, context);
    send(toRequest(fault, context), server, context);
    return true;
  },
  repair: null,
};

/** `minVoterCount` keeps the ensemble able to survive the run's other faults. */
export function drawReconfig(
  random: SimRandom,
  serverCount: number,
  minVoterCount: number,
): Reconfig {
  const sids = random.shuffle(Array.from({ length: serverCount }, (_, index) => index + 1));
  const voters = sids.slice(0, random.integer(minVoterCount, serverCount));
  const members = sids.filter((sid) => voters.includes(sid) || random.chance(0.4));
  const servers = members.map((sid) =>
    serverLine(sid, voters.includes(sid) ? 'participant' : 'observer', {
      quorum: random.chance(0.1) ? 2_889 : 2_888,
      // A server that has missed the change must still be able to reach one of its voters.
      election: sid === 1 && minVoterCount > 1 && random.chance(0.3) ? 3_889 : 3_888,
      client: random.chance(0.1) ? 2_182 : 2_181,
    }),
  );
  const strike: Strike = {
    afterMs: random.pick([0, 0.5, 2, 10, 40]) * random.fraction(),
    kind: random.pick(['crash', 'partition'] as const),
    servers: [0, ...sids.filter(() => random.chance(0.3))].slice(random.chance(0.8) ? 0 : 1),
  };
  return {
    servers,
    groups: voters.length >= 5 && random.chance(0.2) ? groupLines(voters) : [],
    isIncremental: random.chance(0.5),
    pick: random.uint32(),
    strike: random.pick([strike, strike, 'restart', null] as const),
  };
}

function toRequest(fault: Reconfig, { ensemble }: FaultContext): ReconfigRequest {
  const current = ensemble.verifier.toString().split('\n');
  const none = { joiningServers: null, leavingServers: null, newMembers: null, curConfigId: -1n };
  const hasGroups = [...current, ...fault.groups].some((line) => line.startsWith('group'));
  // The initial configuration's version changes without an event, when the first leader is established.
  if (!fault.isIncremental || hasGroups || ensemble.verifier.version === 0n) {
    return { ...none, newMembers: [...fault.servers, ...fault.groups].join(',') };
  }
  const leaving = [...ensemble.verifier.allMembers.keys()].filter(
    (sid) => !fault.servers.some((line) => line.startsWith(`server.${sid}=`)),
  );
  return {
    ...none,
    joiningServers: fault.servers.filter((line) => !current.includes(line)).join(','),
    leavingServers: leaving.join(','),
    curConfigId: ensemble.verifier.version,
  };
}

function send(request: ReconfigRequest, server: Sid, { ensemble, note }: FaultContext): void {
  const client: SimClient = new SimClient(ensemble.clientMachine().boot(), SESSION_TIMEOUT_MS, {
    connected: () => {
      const auth = { type: 0, scheme: 'digest', auth: encodeUtf8(SUPER_USER.credentials) };
      client.authenticate((writer) => writeAuthPacket(writer, auth));
      client.request(
        OpCode.reconfig,
        (writer) => writeReconfigRequest(writer, request),
        (reply) => {
          const outcome = reply === null ? 'reconfig: connection lost' : OUTCOMES.get(reply.error);
          if (outcome === undefined) throw new RunViolation(`reconfig failed with ${reply?.error}`);
          if (reply?.error === ErrorCode.Ok && ensemble.verifier.version < reply.zxid) {
            throw new RunViolation('a reconfig was acknowledged before it was committed');
          }
          note(outcome);
          client.disconnect();
        },
      );
    },
    lost: () => {},
    event: () => {},
  });
  client.connect(ensemble.clientAddress(server));
}

function aim({ afterMs, kind, servers }: Strike, context: FaultContext): void {
  const { ensemble } = context;
  const proposals = ensemble.simulation.subscribe(['txn'], ({ sid: leader, event }) => {
    if (event.type !== 'proposed' || event.txnType !== OpCode.reconfig) return;
    proposals.close();
    const targets = new Set(servers.map((sid) => (sid === 0 ? leader : sidOf(sid))));
    context.afterUnlessRepaired(afterMs, () => {
      context.note(`reconfig: ${kind} while in flight`);
      if (kind === 'partition') {
        ensemble.partition(
          [...targets],
          ensemble.sids.filter((sid) => !targets.has(sid)),
        );
        return;
      }
      for (const sid of targets) ensemble.crash(sid);
      // A repair also cancels other faults that expect these servers to stay down.
      context.afterUnlessRepaired(STRIKE_MS, context.repairAll);
    });
  });
  context.after(STRIKE_MS, () => proposals.close());
  context.onRepair(() => proposals.close());
}

/** The other old voters restart before they hear of the commit, and then reach only each other. */
function restartAtCommit(context: FaultContext): void {
  const { ensemble } = context;
  const { votingMembers } = ensemble.verifier;
  let proposed: bigint | null = null;
  const txns = ensemble.simulation.subscribe(['txn'], ({ sid: leader, event }) => {
    if (event.type === 'proposed' && event.txnType === OpCode.reconfig) proposed = event.zxid;
    if (event.type !== 'committed' || event.zxid !== proposed) return;
    txns.close();
    context.afterUnlessRepaired(0, () => {
      context.note('reconfig: restart at the commit');
      const voters = ensemble.sids.filter(
        (sid) => sid !== leader && votingMembers.has(sid) && ensemble.machine(sid).world !== null,
      );
      ensemble.partition(
        voters,
        ensemble.sids.filter((sid) => !voters.includes(sid)),
      );
      for (const sid of voters) ensemble.crash(sid);
      ensemble.start(...voters);
      context.afterUnlessRepaired(RESTART_MS, context.repairAll);
    });
  });
  context.after(STRIKE_MS, () => txns.close());
  context.onRepair(() => txns.close());
}

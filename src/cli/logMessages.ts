/**
 * Formats probe events as server log messages. The log analyser parses these messages in
 * `src/extras/diagnose/tabkeeperMessages.ts`, so change the wording in both places together.
 */

import { unreachable } from '../core/base/assert.ts';
import { majorityOf } from '../events/recording/index.ts';
import { counted } from '../events/narration/index.ts';
import { votesForNobody } from '../events/model/index.ts';
import type {
  ConfigView,
  ElectionEvent,
  PeerEvent,
  ProbeEvent,
  RoomEvent,
  StorageEvent,
  ZabEvent,
} from '../core/ports/probe.ts';
import { sessionIdToString, type Sid, zxidToString } from '../core/wire/ids.ts';

export type LogLevel = 'INFO' | 'WARN' | 'ERROR';

export interface LogMessage {
  readonly level: LogLevel;
  /** The ZooKeeper class that does the same job. */
  readonly source: string;
  readonly text: string;
}

/** Shorter election timeouts are not logged, because they are normal while an ensemble starts. */
const MIN_LOGGED_WAIT_MS = 10_000;

/** Returns the log messages for an event emitted by server `self`. Frequent and minor events produce none. */
export function logMessagesFor(event: ProbeEvent, self: Sid): readonly LogMessage[] {
  switch (event.topic) {
    case 'peer':
      return peerMessages(event);
    case 'election':
      return electionMessages(event, self);
    case 'zab':
      return zabMessages(event);
    case 'storage':
      return storageMessages(event);
    case 'room':
      return roomMessages(event);
    case 'session':
      if (event.type === 'reattached' && !event.valid) {
        const text = `A client cannot resume session ${sessionIdToString(event.sessionId)}, which has probably expired`;
        return info('ZooKeeperServer', text);
      }
      if (event.type !== 'expired') return [];
      return info(
        'SessionTrackerImpl',
        `Session ${sessionIdToString(event.sessionId)} expired after ${event.timeoutMs} ms without contact from its client`,
      );
    default:
      return [];
  }
}

function peerMessages(event: PeerEvent): readonly LogMessage[] {
  switch (event.type) {
    case 'state':
      return stateMessages(event);
    case 'serving':
      if (event.readOnly !== undefined) {
        const text = event.readOnly ? 'Read-only server started' : 'Leaving read-only mode';
        return info('ReadOnlyZooKeeperServer', `${text}: ${event.reason}`);
      }
      if (!event.serving) {
        const last =
          event.zxid === undefined ? '' : `; the last zxid is ${zxidToString(event.zxid)}`;
        return info('ZooKeeperServer', `Not serving clients: ${event.reason}${last}`);
      }
      return event.withoutClientPort === true
        ? info('ZooKeeperServer', 'Ready, but clients cannot connect: no client port is configured')
        : info('ZooKeeperServer', 'Serving clients');
    case 'stopped':
      return event.cause === 'told'
        ? info('QuorumPeer', 'Stopped on request')
        : error('QuorumPeer', `Stopped after an error: ${event.reason}`);
    case 'warning':
      return warn('QuorumPeer', event.message);
    case 'membership':
      return [
        ...configMessage('Active', event.active),
        ...(event.next === null ? [] : configMessage('Proposed', event.next)),
      ];
    case 'zabState':
    case 'logged':
      return [];
    default:
      return unreachable(event);
  }
}

function configMessage(
  stage: 'Active' | 'Proposed',
  { version, voters, observers }: ConfigView,
): readonly LogMessage[] {
  const members = `voters ${voters.join(', ')}; observers ${observers.join(', ') || 'none'}`;
  return info('QuorumPeer', `${stage} configuration ${zxidToString(version)}: ${members}`);
}

function stateMessages({ state, cause }: PeerEvent & { type: 'state' }): readonly LogMessage[] {
  const looking = info('QuorumPeer', 'Looking for a leader');
  switch (cause.kind) {
    case 'started':
      return looking;
    case 'elected':
    case 'joined': {
      const supporters = serverList(cause.supporters);
      if (state === 'LEADING') return info('QuorumPeer', `Elected leader by ${supporters}`);
      const role = state === 'OBSERVING' ? 'Observing' : 'Following';
      return info('QuorumPeer', `${role} server ${cause.vote.leader}, elected by ${supporters}`);
    }
    case 'leaderLost':
      return [
        ...warn('Learner', `Lost the leader, server ${cause.leader}: ${cause.reason}`),
        ...looking,
      ];
    case 'olderEpoch': {
      const text = `Cannot follow server ${cause.leader}: its epoch ${cause.epoch} is older than the accepted epoch ${cause.acceptedEpoch}`;
      return [...warn('Learner', text), ...looking];
    }
    case 'steppedDown': {
      const text = `Stepping down: too few servers are in sync (ids: ${idList(cause.synced)}); a quorum is ${majorityOf(cause.voterCount)} of ${cause.voterCount}`;
      return [...warn('Leader', text), ...looking];
    }
    case 'epochNotAgreed': {
      const text = `Stepping down: no quorum accepted the new epoch (${cause.reason})`;
      return [...warn('Leader', text), ...looking];
    }
    case 'counterExhausted': {
      const text = `Stepping down: the zxid counter is exhausted at ${zxidToString(cause.zxid)}, so a new epoch must start`;
      return [...info('Leader', text), ...looking];
    }
    case 'reconfigured': {
      const text = `The configuration changed; the state is now ${state}`;
      return cause.leader === undefined
        ? [...info('QuorumPeer', text), ...looking]
        : info('QuorumPeer', `${text}, and server ${cause.leader} leads`);
    }
    default:
      return unreachable(cause);
  }
}

function electionMessages(event: ElectionEvent, self: Sid): readonly LogMessage[] {
  const source = 'FastLeaderElection';
  switch (event.type) {
    case 'roundStarted':
      return info(
        source,
        votesForNobody(event.vote)
          ? `Starting election round ${event.round} as an observer`
          : `Starting election round ${event.round} as server ${self} with last zxid ${zxidToString(event.vote.zxid)}`,
      );
    case 'notificationSent':
    case 'notificationReceived': {
      const { state, round, vote } = event;
      const voter = event.type === 'notificationSent' ? self : event.peer;
      if (votesForNobody(vote)) return [];
      return info(
        source,
        `Server ${voter} (${state}, round ${round}) votes for server ${vote.leader} (epoch ${vote.peerEpoch}, zxid ${zxidToString(vote.zxid)})`,
      );
    }
    case 'decided':
      return info(source, `The election took ${Math.round(event.tookMs)} ms`);
    case 'timedOut':
      if (event.nextWaitMs < MIN_LOGGED_WAIT_MS) return [];
      return info(source, `Still no leader; asking again in ${event.nextWaitMs} ms`);
    case 'ignored':
      if (event.unknownLeader === undefined) return [];
      return warn(
        source,
        `Ignoring the vote of server ${event.from} for server ${event.unknownLeader}, which is not a voter in this server's configuration; compare the server.N lines of the two`,
      );
    case 'notReached':
      return warn(
        'QuorumCnxManager',
        `Cannot reach server ${event.peer} at ${event.address}: ${event.reason}`,
      );
    default:
      return [];
  }
}

function zabMessages(event: ZabEvent): readonly LogMessage[] {
  switch (event.type) {
    case 'learnerRegistered': {
      const kind = event.learnerType === 'observer' ? 'Observer' : 'Server';
      const text = `${kind} ${event.learner} connected; its accepted epoch is ${event.acceptedEpoch}`;
      return info('LearnerHandler', text);
    }
    case 'epochProposed':
      return info('Leader', `Proposing epoch ${event.epoch}`);
    case 'epochAccepted':
      return info('Learner', `Accepted epoch ${event.epoch}`);
    case 'syncChosen':
      return info(
        'LearnerHandler',
        `Sending ${event.sync} to server ${event.learner}, from zxid ${zxidToString(event.learnerZxid)} to ${zxidToString(event.leaderZxid)}: ${event.reason}`,
      );
    case 'synchronizing':
      return info(
        'Learner',
        `Receiving ${event.sync} from server ${event.leader}, up to zxid ${zxidToString(event.zxid)}`,
      );
    case 'established':
      return info(
        'Leader',
        `Epoch ${event.epoch} is established with ${serverList(event.supporters)}`,
      );
    case 'upToDate':
      if (event.hasDiverged === true) {
        const text = `Caught up with server ${event.leader} at zxid ${zxidToString(event.zxid)}, but their trees differ`;
        return warn('Learner', text);
      }
      return info(
        'Learner',
        `In sync with server ${event.leader} at zxid ${zxidToString(event.zxid)}`,
      );
    case 'learnerDropped':
      return warn('LearnerHandler', `Lost server ${event.learner}: ${event.reason}`);
    default:
      return [];
  }
}

function storageMessages(event: StorageEvent): readonly LogMessage[] {
  switch (event.type) {
    case 'loaded': {
      const { snapshot, replayedCount, zxid, tookMs } = event;
      if (snapshot === null && replayedCount === 0) {
        return info('ZKDatabase', 'No snapshot found; starting with an empty tree');
      }
      return info(
        'ZKDatabase',
        `Loaded ${snapshot ?? 'no snapshot'} and ${counted(replayedCount, 'logged transaction')} in ${Math.round(tookMs)} ms; the last zxid is ${zxidToString(zxid)}`,
      );
    }
    case 'snapshotTaken':
      return info(
        'ZooKeeperServer',
        `Snapshot taken in ${Math.round(event.tookMs)} ms: ${event.file}`,
      );
    case 'tailCut':
      return info(
        'FileTxnLog',
        `Truncated ${event.file} to ${event.sizeBytes} bytes: ${event.reason}`,
      );
    case 'snapshotRejected':
      return warn('FileSnap', `Skipping ${event.file}: ${event.reason}`);
    case 'truncated':
      return info(
        'FileTxnLog',
        `Truncated the log to zxid ${zxidToString(event.zxid)}; the leader lacks the later transactions`,
      );
    case 'digestMismatch':
      return error(
        'DataTree',
        `Digest mismatch: the tree differs from the proposer's after ${zxidToString(event.zxid)} (expected ${event.expected}, found ${event.actual})`,
      );
    case 'failed':
      return error(
        'FileTxnSnapLog',
        event.file === ''
          ? `Storage error (${event.kind}): ${event.message}`
          : `Storage error (${event.kind}) in ${event.file}: ${event.message}`,
      );
    default:
      return [];
  }
}

const PRESENCE = {
  here: 'is in the room',
  closed: 'left the room',
  crashed: 'crashed',
  silent: 'is not responding',
  cutOff: 'is unreachable',
} as const;

function roomMessages(event: RoomEvent): readonly LogMessage[] {
  switch (event.type) {
    case 'presence':
      return info('room', `Server ${event.peer} ${PRESENCE[event.state]}`);
    case 'signalling':
      if (event.server === 'connected') return [];
      return info('room', `Lost the connection to the room server: ${event.reason}`);
    case 'problem':
      return warn('room', event.message);
    default:
      return [];
  }
}

const atLevel =
  (level: LogLevel) =>
  (source: string, text: string): readonly LogMessage[] => [{ level, source, text }];
const [info, warn, error] = [atLevel('INFO'), atLevel('WARN'), atLevel('ERROR')];

const idList = (sids: readonly Sid[]): string =>
  sids.toSorted((one, other) => Number(one - other)).join(', ');
const serverList = (sids: readonly Sid[]): string =>
  `${sids.length === 1 ? 'server' : 'servers'} ${idList(sids)}`;

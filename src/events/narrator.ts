/**
 * Describes probe events in sentences: what a server does, with the relevant numbers. Pure. It uses only the probe's
 * types, never the server's internals.
 */

import { unreachable } from '../core/base/assert.ts';
import type { Membership } from './membership.ts';
import type { ProbeRecord, RoomEvent, SessionEvent, StorageEvent } from '../core/ports/probe.ts';
import { countWithoutRoot } from '../core/tree/paths.ts';
import { sessionIdToString } from '../core/wire/ids.ts';
import { commandSentence, describeProcessCommand } from './commandSentences.ts';
import { electionSentence, peerSentence, zabSentence } from './protocolSentences.ts';
import { counted, makeSentence, type Sentence, server, voters } from './sentence.ts';
import { sessionEndText } from './sessionEnd.ts';
import { zxidText } from './zxidText.ts';

/**
 * Returns the sentence for an event, or null for events that only detailed views show, such as individual packets and
 * requests. Pass null for `membership` if it is unknown.
 */
export function narrate(
  record: ProbeRecord,
  membership: Membership | null = null,
): Sentence | null {
  const { event, sid } = record;
  switch (event.topic) {
    case 'peer':
      return peerSentence(event, sid, membership);
    case 'election':
      return electionSentence(event, sid, membership);
    case 'zab':
      return zabSentence(event, sid, membership);
    case 'txn':
      return event.type === 'committed'
        ? makeSentence(
            'detail',
            `Commits ${zxidText(event.zxid)}: on disk at ${voters(event.supporters, membership)}.`,
            'Leader',
          )
        : null;
    case 'storage':
      return storageSentence(event);
    case 'session':
      return sessionSentence(event);
    case 'room':
      return roomSentence(event);
    case 'request':
      return event.type === 'watchFired'
        ? makeSentence(
            'detail',
            `Tells session ${sessionIdToString(event.sessionId)} that its watch on ${event.path} has fired.`,
            'WatchManager',
          )
        : null;
    case 'connection':
    case 'packet':
      return null;
    default:
      return unreachable(event);
  }
}

function storageSentence(event: StorageEvent): Sentence | null {
  switch (event.type) {
    case 'loaded':
      return makeSentence('step', loadedText(event), 'ZKDatabase');
    case 'tailCut':
      return makeSentence(
        'step',
        `Cuts ${event.file} to ${event.sizeBytes} bytes: ${event.reason}.`,
        'FileTxnLog',
      );
    case 'snapshotTaken':
      return makeSentence(
        'detail',
        `Writes ${event.file}: ${event.sizeBytes} bytes in ${Math.round(event.tookMs)} ms.`,
        'FileSnap',
      );
    case 'snapshotRejected':
      return makeSentence('step', `Passes over ${event.file}: ${event.reason}.`, 'FileSnap');
    case 'snapshotInstalled':
      return makeSentence(
        'detail',
        `Makes ${event.file} (${event.sizeBytes} bytes) its whole history, in place of ${counted(event.superseded.length, 'older file')}.`,
        'FileSnap',
      );
    case 'digestMismatch':
      return makeSentence(
        'turn',
        `Holds another tree than the proposer after ${zxidText(event.zxid)}: digest ${event.actual}, not ${event.expected}.`,
        'DataTree',
      );
    case 'truncated':
      return makeSentence(
        'step',
        `Cuts its log back to ${zxidText(event.zxid)}: what came later was never committed.`,
        'FileTxnLog',
      );
    case 'purged':
      return makeSentence(
        'detail',
        `Removes ${counted(event.removed.length, 'old file')}.`,
        'PurgeTxnLog',
      );
    case 'epochWritten':
      return makeSentence('detail', `Writes ${event.file} ${event.epoch}.`, 'QuorumPeer');
    case 'failed':
      return makeSentence(
        'turn',
        `Finds its disk failing (${event.kind})${event.file === '' ? '' : ` at ${event.file}`}: ${event.message}`,
        'FileTxnSnapLog',
      );
    case 'snapshotStarted':
      return null;
    default:
      return unreachable(event);
  }
}

function loadedText(event: Extract<StorageEvent, { type: 'loaded' }>): string {
  const { snapshot, replayedCount, nodeCount } = event;
  if (snapshot === null && replayedCount === 0) {
    return 'Finds nothing on its disk, and begins with an empty tree.';
  }
  const logged = counted(replayedCount, 'logged transaction');
  return `Reads its disk in ${Math.round(event.tookMs)} ms: ${snapshot ?? 'no snapshot'} and ${logged} make ${counted(countWithoutRoot(nodeCount), 'znode')} besides the root, last zxid ${zxidText(event.zxid)}.`;
}

function sessionSentence(event: SessionEvent): Sentence | null {
  const source = 'SessionTrackerImpl';
  const session = `session ${sessionIdToString(event.sessionId)}`;
  switch (event.type) {
    case 'opened':
      return makeSentence(
        'detail',
        `Opens ${session} with a timeout of ${event.timeoutMs} ms.`,
        source,
      );
    case 'reattached':
      return makeSentence(
        'detail',
        event.valid
          ? `Takes ${session} up again on a new connection.`
          : `Tells a client that its ${session} is gone.`,
        source,
      );
    case 'expired':
      return makeSentence(
        'step',
        `Expires ${session}: its client was not heard of for ${event.timeoutMs} ms.`,
        source,
      );
    case 'closed':
      return makeSentence(
        'detail',
        `Ends ${session}, which ${sessionEndText(event)}${event.ephemerals.length > 0 ? `. With it go ${event.ephemerals.join(', ')}` : ''}.`,
        source,
      );
    case 'moved':
      return makeSentence('detail', `Gives ${session} away: ${event.reason}.`, source);
    case 'disconnected':
      return makeSentence('detail', `Loses the connection of ${session}: ${event.reason}.`, source);
    case 'closing':
      return null;
    default:
      return unreachable(event);
  }
}

function roomSentence(event: RoomEvent): Sentence | null {
  const source = 'room';
  switch (event.type) {
    case 'link':
      return linkSentence(event);
    case 'presence':
      if (event.byHand !== undefined)
        return describeProcessCommand(event.byHand, server(event.peer));
      return makeSentence('step', `${PRESENCE[event.state](server(event.peer))}.`, source);
    case 'signalling':
      return event.server === 'connected'
        ? makeSentence(
            'detail',
            'Reaches the room server: tabs on other machines can join.',
            source,
          )
        : makeSentence(
            'step',
            `Misses the room server (${event.reason}): only tabs of this browser can join.`,
            source,
          );
    case 'problem':
      return makeSentence('turn', `Warns: ${event.message}`, source);
    case 'deed':
      return commandSentence(event);
    case 'note':
      return makeSentence('turn', `${event.failed ? 'Fails' : 'Goes on'}: ${event.text}`, 'none');
    case 'seat':
    case 'cable':
      return null;
    default:
      return unreachable(event);
  }
}

const PRESENCE = {
  here: (peer: string) => `Finds ${peer} here`,
  closed: (peer: string) => `Sees ${peer} go: it was closed`,
  crashed: (peer: string) => `Sees ${peer} go: it crashed`,
  silent: (peer: string) => `Hears nothing of ${peer} any more`,
  cutOff: (peer: string) => `Is cut off from ${peer}`,
} as const;

function wayOf({ via, relayed }: Extract<RoomEvent, { type: 'link' }>): string {
  if (relayed === true) return 'through the room server';
  return via === 'webrtc' ? 'over WebRTC' : 'over a BroadcastChannel of this browser';
}

function linkSentence(event: Extract<RoomEvent, { type: 'link' }>): Sentence | null {
  const peer = server(event.peer);
  switch (event.state) {
    case 'connecting':
      return null;
    case 'up':
      return makeSentence('detail', `Is linked to ${peer} ${wayOf(event)}.`, 'room');
    case 'silent':
      return makeSentence(
        'detail',
        `Hears nothing over its link to ${peer}: ${event.reason}.`,
        'room',
      );
    case 'down':
      return makeSentence('detail', `Loses its link to ${peer}: ${event.reason}.`, 'room');
    default:
      return unreachable(event.state);
  }
}

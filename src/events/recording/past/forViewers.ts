/**
 * Turns an event into what a viewer may see: no value, ACL or digest, and no name below a znode that a client without
 * credentials may not list. Pure.
 *
 * A name is shown only if it passes two checks. The server that emitted the event must have marked it as public
 * (`publicDepth`), and no znode above it may have been protected since.
 */

import type { ProbeEvent, ProbeRecord } from '../../../core/ports/probe.ts';
import type { ServerOutline, TxnSummary } from '../../../core/ports/serverOutline.ts';
import { ROOT } from '../../../core/tree/paths.ts';
import { keepHeader } from './withoutValues.ts';

const HIDDEN_NAME = '…';
const HIDDEN_TEXT = 'This message is not shown to viewers.';

/**
 * The types of events that a viewer gets unchanged. A new type does not compile until it is listed here or handled in
 * `#filterEvent`. List it only if none of its fields, including free text, can contain a znode's name, value or ACL.
 */
interface PublicTypes {
  peer: 'state' | 'membership' | 'zabState' | 'serving' | 'stopped';
  election:
    | 'roundStarted'
    | 'roundAdopted'
    | 'voteChanged'
    | 'notificationSent'
    | 'notificationReceived'
    | 'quorumOfVotes'
    | 'decided'
    | 'timedOut'
    | 'ignored'
    | 'notReached';
  connection: 'opened';
  zab:
    | 'learnerRegistered'
    | 'epochProposed'
    | 'epochAccepted'
    | 'epochAcked'
    | 'synchronizing'
    | 'newLeaderAcked'
    | 'established'
    | 'upToDate'
    | 'learnerDropped';
  txn: 'acked' | 'committed' | 'appended' | 'flushed';
  storage:
    | 'loaded'
    | 'tailCut'
    | 'snapshotStarted'
    | 'snapshotTaken'
    | 'snapshotInstalled'
    | 'truncated'
    | 'purged'
    | 'epochWritten';
  session: 'opened' | 'reattached' | 'expired' | 'closing' | 'moved' | 'disconnected';
  request: 'received' | 'replied';
  room: 'link' | 'presence' | 'deed' | 'cable' | 'signalling' | 'problem';
}

type PublicEvent = {
  [Topic in keyof PublicTypes]: { topic: Topic; type: PublicTypes[Topic] };
}[keyof PublicTypes];

export class ViewerFilter {
  readonly #protectedPaths: ReadonlySet<string>;
  /** All viewers get the same record, which is then encoded only once. */
  readonly #filtered = new WeakMap<ProbeRecord, ProbeRecord>();

  /** `protectedPaths` are the znodes whose children are hidden even if they were public at the time of an event. */
  constructor(protectedPaths: readonly string[]) {
    this.#protectedPaths = new Set(protectedPaths);
  }

  readonly record = (record: ProbeRecord): ProbeRecord => {
    const known = this.#filtered.get(record);
    if (known !== undefined) return known;
    const event = this.#filterEvent(record);
    const filtered = event === record.event ? record : { ...record, event };
    this.#filtered.set(record, filtered);
    return filtered;
  };

  outline(outline: ServerOutline): ServerOutline {
    return { ...outline, recentTxns: this.#filterTxns(outline.recentTxns) };
  }

  #filterEvent({ event, publicDepth = 0 }: ProbeRecord): ProbeEvent {
    if (event.topic === 'packet') return keepHeader(event);
    const hide = (path: string): string => this.#hide(path, publicDepth);

    switch (event.type) {
      case 'proposed': {
        const { paths, refused } = event;
        return {
          ...event,
          ...(paths && { paths: paths.map(hide) }),
          ...(refused?.path && { refused: { ...refused, path: hide(refused.path) } }),
        };
      }
      case 'applied':
        return { ...event, path: event.path && hide(event.path) };
      case 'closed':
        return event.topic === 'connection'
          ? event
          : { ...event, ephemerals: event.ephemerals.map(hide) };
      case 'watchFired':
        return { ...event, path: hide(event.path) };
      case 'pingCheck':
      case 'syncChosen':
        return event.recentTxns
          ? { ...event, recentTxns: this.#filterTxns(event.recentTxns) }
          : event;
      case 'seat':
        return event.seat?.outline
          ? { ...event, seat: { ...event.seat, outline: this.outline(event.seat.outline) } }
          : event;
      // A short value could be guessed from the tree's digest.
      case 'digestMismatch':
        return { ...event, expected: 0n, actual: 0n };
      // These texts can name a znode, as a warning about a quota or a damaged snapshot does.
      case 'warning':
      case 'failed':
        return { ...event, message: HIDDEN_TEXT };
      case 'snapshotRejected':
        return { ...event, reason: HIDDEN_TEXT };
      case 'logged':
      case 'note':
        return { ...event, text: HIDDEN_TEXT };
      default:
        return event satisfies PublicEvent;
    }
  }

  /** An unmarked summary loses its whole path, so that a page can still learn the path from another event. */
  #filterTxns(txns: readonly TxnSummary[]): readonly TxnSummary[] {
    return txns.map(({ path, publicDepth, ...txn }) => ({
      ...txn,
      path: path === null || publicDepth === undefined ? null : this.#hide(path, publicDepth),
    }));
  }

  /** For example, `/staff/alice/key` becomes `/staff/…` if only its first name is public. */
  #hide(path: string, publicDepth: number): string {
    if (path === ROOT) return path;
    const [first, ...names] = path.split('/');
    // A refused request can have any text as its path.
    if (first !== '') return HIDDEN_NAME;
    let shown = '';
    for (const [depth, name] of names.entries()) {
      if (depth >= publicDepth || this.#protectedPaths.has(shown || ROOT))
        return `${shown}/${HIDDEN_NAME}`;
      shown += `/${name}`;
    }
    return path;
  }
}

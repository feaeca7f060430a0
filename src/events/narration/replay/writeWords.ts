/** The words for the steps of a write. They differ for a refusal, a change of the members, and a deletion by ZooKeeper. Pure. */

import type { Zxid } from '../../../core/wire/ids.ts';
import { formatQuorum } from '../words/quorumText.ts';
import type { Membership } from '../../recording/membership.ts';
import { pathText } from '../words/pathText.ts';
import { zxidText } from '../words/zxidText.ts';
import type { TxnLabel } from '../../model/writes/txnLabels.ts';
import { CAUSE_SENTENCES, formatRefusal } from '../words/writeText.ts';
import { plural } from './stepText.ts';
import type { StepWords } from './stepWords.ts';

export interface WriteWords {
  request(server: number): string;
  propose(leader: number): StepWords;
  ack(sids: readonly number[]): string;
  commit(leader: number): string;
  apply(sids: readonly number[]): StepWords;
  reply(server: number): StepWords;
}

/** `membership` includes the change that the write proposes, if any. */
export function chooseWriteWords(
  label: TxnLabel | null,
  zxid: Zxid,
  membership: Membership,
): WriteWords {
  const usual: WriteWords = {
    request: (server) => `A client sends a write to server ${server}`,
    propose: (leader) => ({
      title: `Server ${leader} proposes the write`,
      detail: `It assigns the next transaction id (zxid), ${zxidText(zxid)}.`,
    }),
    ack: (sids) => plural(sids, '{Servers} saves it to disk', '{Servers} save it to disk'),
    commit: (leader) => `Server ${leader} commits it`,
    apply: (sids) => ({
      title: plural(sids, '{Servers} applies it', '{Servers} apply it'),
      detail: 'A server’s clients see the result only from then on.',
    }),
    reply: (server) => ({
      title: `Server ${server} replies to the client`,
      detail: 'Only now does the client know the result.',
    }),
  };
  if (label === null) return usual;
  if (label.isFailed === true) return { ...usual, ...describeRefusal(label, zxid) };
  if (label.change !== undefined) return { ...usual, ...describeReconfig(zxid, membership) };
  return { ...usual, ...describeDeletion(label) };
}

const describeRefusal = (label: TxnLabel, zxid: Zxid): Partial<WriteWords> => ({
  propose: (leader) => ({
    title:
      label.error === undefined
        ? `Server ${leader} refuses the write`
        : `Server ${leader} refuses the write: ${label.error}`,
    detail: `The error still takes a zxid, ${zxidText(zxid)}, so that its reply stays in order with the writes before it.`,
  }),
  ack: (sids) =>
    plural(sids, '{Servers} saves the error to disk', '{Servers} save the error to disk'),
  commit: (leader) => `Server ${leader} commits the error`,
  apply: (sids) => ({
    title: plural(sids, '{Servers} changes nothing', '{Servers} change nothing'),
    detail: 'An error advances the last zxid, but leaves the tree as it was.',
  }),
  reply: (server) => ({
    title: `Server ${server} replies with the error`,
    detail: `Only now does the client know that its write was ${formatRefusal(label)}.`,
  }),
});

const describeReconfig = (zxid: Zxid, membership: Membership): Partial<WriteWords> => ({
  request: (server) => `A client asks server ${server} to change the members`,
  propose: (leader) => ({
    title: `Server ${leader} proposes the new configuration`,
    detail:
      membership.nextVoters === null
        ? `It is a transaction like any other, with the zxid ${zxidText(zxid)}.`
        : `It needs both quorums: ${formatQuorum(membership)}.`,
  }),
  apply: (sids) => ({
    title: plural(sids, '{Servers} adopts it', '{Servers} adopt it'),
    detail: 'From then on, only the new configuration counts.',
  }),
});

function describeDeletion({
  cause,
  path,
  laterCount = 0,
  mayHaveMore,
}: TxnLabel): Partial<WriteWords> {
  if (cause === undefined || path === null) return {};
  const known = laterCount === 0 ? pathText(path) : `${laterCount + 1} znodes`;
  const znodes = mayHaveMore === true ? 'the session’s ephemeral znodes' : known;
  return {
    propose: (leader) => ({
      title:
        cause === 'sessionEnd'
          ? `Server ${leader} proposes to end a session`
          : `Server ${leader} proposes a deletion of its own`,
      detail: CAUSE_SENTENCES[cause],
    }),
    apply: (sids) => ({
      // Append the path after `plural`, because a path can itself contain `{Servers}`.
      title: `${plural(sids, '{Servers} deletes', '{Servers} delete')} ${znodes}`,
      detail: 'A server’s clients see the result only from then on.',
    }),
  };
}

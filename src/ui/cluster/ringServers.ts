/** The servers on the ring with their positions and texts, and the links between them. Pure. */

import { type EnsemblePicture, tally } from '../../events/ensemblePicture.ts';
import { votesForNobody } from '../../events/sentence.ts';
import type { ServerView } from '../../events/serverViews.ts';
import { zxidText } from '../../events/zxidText.ts';
import type { VoteView } from '../../core/ports/probe.ts';
import { SUSPECT_ZXID } from '../../core/wire/ids.ts';
import type { Scene } from '../state/clusterState.svelte.ts';
import { ABSENCE, absenceOf, carrierWord, LAB_ABSENCE, ROLES } from '../util/memberText.ts';
import type { Spot } from './ringLayout.ts';

export interface RingServer extends Spot, ServerView {
  readonly lines: readonly string[];
}

export interface RingLink {
  readonly key: string;
  readonly from: RingServer;
  readonly to: RingServer;
  readonly state: 'connecting' | 'up' | 'silent' | 'down';
  readonly via: 'webrtc' | 'broadcast' | null;
  /** Through the room server. */
  readonly relayed?: boolean;
}

export interface Wording {
  readonly voters: readonly number[];
  /** Whether only the first line is visible. */
  readonly isOneLine: boolean;
  /** Whether the lines must be short. */
  readonly isNarrow: boolean;
  readonly scene: Scene;
  /** A longer and a short text for each kind of absence, if the scene has its own. */
  readonly absences: typeof LAB_ABSENCE | undefined;
  /** What to say of a server instead of its epoch and its newest change; null: these. */
  readonly notesOf: ((sid: number) => readonly string[]) | null;
}

export const ringServer = (server: ServerView, spot: Spot, wording: Wording): RingServer => ({
  ...spot,
  ...server,
  lines: linesOf(server, wording).filter((line) => line !== ''),
});

function linesOf(server: ServerView, wording: Wording): readonly string[] {
  const { state, picture, epoch } = server;
  if (state === null) return absentLines(server, wording);
  if (wording.notesOf !== null) return [stateWord(server), ...wording.notesOf(server.sid)];
  // Logs name a server's newest change only while it votes, and the epoch only of some.
  const isLogged = wording.scene === 'logs';
  const isUntold = isLogged && (state !== 'LOOKING' || server.saved === null);
  const change = isUntold ? '' : changeText(server, wording.isNarrow);
  const epochText = isLogged && epoch === null ? '' : `epoch ${epoch ?? '?'}`;
  if (state !== 'LOOKING') return [ROLES[state].word, epochText, change];
  const vote = countedVote(server);
  if (picture === null || vote === null) return [ROLES.LOOKING.word, change];
  const isOwn = Number(vote.leader) === server.sid;
  // Each server counts the votes that it has received itself, so the numbers can differ.
  const heard = `heard ${tally(picture, wording.voters)} of ${wording.voters.length}`;
  return wording.isOneLine || wording.isNarrow
    ? [`Votes ${vote.leader}`, heard, change]
    : [
        `Votes for ${isOwn ? 'itself' : vote.leader}`,
        `has ${heard} votes for ${isOwn ? 'it' : vote.leader}`,
        change,
      ];
}

/** Null for observers and servers with an empty disk: they send notifications too, but nobody counts them. */
function countedVote({ kind, picture }: ServerView): VoteView | null {
  const vote = picture?.vote ?? null;
  if (kind === 'observer' || vote === null) return null;
  return votesForNobody(vote) || vote.zxid === SUSPECT_ZXID ? null : vote;
}

function stateWord(server: ServerView): string {
  const vote = server.state === 'LOOKING' ? countedVote(server) : null;
  return vote === null ? ROLES[server.state ?? 'LOOKING'].word : `Votes for ${vote.leader}`;
}

function absentLines(
  server: ServerView,
  { isOneLine, isNarrow, scene, notesOf, absences }: Wording,
): readonly string[] {
  const [text, word] = (absences ?? (scene === 'lab' ? LAB_ABSENCE : ABSENCE))[absenceOf(server)];
  if (notesOf !== null) return [text, ...notesOf(server.sid)];
  if (isOneLine || isNarrow) return [word];
  const { lastState } = server;
  const known = lastState === null ? [] : [`last known: ${ROLES[lastState].word.toLowerCase()}`];
  return [text, ...known];
}

/** The newest transaction on disk, and whether it is known to be committed. */
function changeText({ saved, applied }: ServerView, isNarrow: boolean): string {
  if (saved === null) return 'no change yet';
  const isAhead = applied === null || saved > applied;
  if (isNarrow) return `${zxidText(saved)}${isAhead ? ' saved' : ''}`;
  return `${isAhead ? 'saved, not committed:' : 'newest change'} ${zxidText(saved)}`;
}

export const ringLinks = (
  servers: readonly RingServer[],
  picture: EnsemblePicture,
): readonly RingLink[] =>
  servers.flatMap((from, index) =>
    servers.slice(index + 1).flatMap((to) => {
      const link = picture.link(from.sid, to.sid);
      if (link === null || !isThere(from) || !isThere(to)) return [];
      const { state, via, relayed = false } = link;
      return [{ key: `${from.sid}-${to.sid}`, from, to, state, via, relayed }];
    }),
  );

/** The state of the link between this page's own server and that one, in a word. */
export function linkToSelf({ sid }: ServerView, links: readonly RingLink[]): string | null {
  const link = links.find(
    ({ from, to }) => (from.isSelf && to.sid === sid) || (to.isSelf && from.sid === sid),
  );
  return link === undefined ? null : linkWord(link);
}

const isThere = ({ presence }: ServerView): boolean =>
  presence === 'here' || presence === 'silent' || presence === 'cutOff';

export function linkWord(link: RingLink): string {
  if (link.state === 'down') return 'cut';
  if (link.state !== 'up') return link.state;
  // In the lab and in logs, nobody asks what carries it.
  return link.via === null && link.relayed !== true ? 'open' : carrierWord(link);
}

/** The steps that lead up to an election: faults, and servers that give up their roles. Pure. */

import type { StateCause } from '../../../core/ports/probe.ts';
import type { EnsemblePicture } from '../../model/servers/ensemblePicture.ts';
import { type Entry, MIN_EVENT_GAP_MS } from '../../model/timeline/causalOrder.ts';
import { isOnDeadLink } from '../../recording/recordedFaults.ts';
import { idList, serverListTitle } from '../words/sentence.ts';
import { MIN_WAIT_MS } from '../../model/elections/causes.ts';
import type { Absence, Outage } from '../../model/servers/outages.ts';
import type { Evidence, ReplayStep, StepText } from './replay.ts';
import type { Excerpt, KeyEvent, StepContext } from './stepBuilder.ts';
import { select, sidOf } from '../../model/timeline/select.ts';
import { durationText, note, NOTES, plural } from './stepText.ts';

const TITLES = {
  closed: ['{Servers} closes', '{Servers} close'],
  crashed: ['{Servers} crashes', '{Servers} crash'],
  stopped: ['{Servers} stops', '{Servers} stop'],
  poweredOff: ['{Servers} loses power', '{Servers} lose power'],
  frozen: ['{Servers} freezes', '{Servers} freeze'],
  silent: ['{Servers} stops responding', '{Servers} stop responding'],
  resumed: ['{Servers} resumes', '{Servers} resume'],
} as const;

const closesConnections = (absence: Absence | null): boolean =>
  absence === 'closed' || absence === 'crashed' || absence === 'stopped';

const pictureBefore = ({ timeline }: Excerpt, { atMs }: Entry): EnsemblePicture =>
  timeline.pictureAt(atMs - MIN_EVENT_GAP_MS);

export function findFaultKeys(excerpt: Excerpt): readonly KeyEvent[] {
  const { entries, outages, sids } = excerpt;
  return entries.flatMap((entry): KeyEvent | [] => {
    const outage = outages.get(entry);
    if (outage !== undefined && sids.includes(outage.sid)) {
      const { event } = entry.record;
      const isDisk = event.type === 'stopped' && event.cause === 'disk';
      const variant = `${outage.absence} ${entry.record.timeMs}`;
      return {
        entry,
        kind: 'fault',
        sid: outage.sid,
        variant,
        describe: (step) => ({
          ...describeOutage(outage, sids, step, pictureBefore(excerpt, entry)),
          ...(isDisk && { title: `Server ${outage.sid} stops after a disk error` }),
        }),
      };
    }
    const text = describeNetwork(entry, sids);
    if (text === null || (isOnDeadLink(entry.record.event) && entry !== entries[0])) return [];
    const earlier = entry === entries[0] ? describeEarlierCuts(excerpt, entry) : null;
    return {
      entry,
      kind: 'fault',
      variant: String(entry.atMs),
      describe: () => ({ ...text, evidence: earlier ?? text.evidence, sids: [] }),
    };
  });
}

function describeOutage(
  { absence }: Outage,
  all: readonly number[],
  { sids, server }: StepContext,
  before: EnsemblePicture,
): StepText {
  const [one, many] = TITLES[absence ?? 'resumed'];
  const title = plural(sids, one, many);
  if (absence === null) {
    const detail = 'A server that resumes does not know what it has missed.';
    return { title, detail, sids, evidence: NOTES.silence };
  }
  // A tab that opened later lacks the leader's own events, so use the leader that the followers name.
  const leads = (sid: number): boolean =>
    server(sid).state === null
      ? all.map(server).some(({ leader, absence: away }) => leader === sid && away === null)
      : server(sid).state === 'LEADING';
  const leaders = all.filter(
    (sid) => leads(sid) && (sids.includes(sid) || server(sid).absence === null),
  );
  const wasLeader = sids.length === 1 && leaders.join() === sids.join();
  if (wasLeader && sids.every((sid) => before.isOnlyElected(sid))) {
    const detail = 'It was about to lead, but had not begun to serve.';
    return { title, detail, sids, evidence: NOTES.majority };
  }
  if (!closesConnections(absence)) {
    const detail = wasLeader
      ? 'It was the leader, and to its followers it only seems slow.'
      : 'The other servers only hear silence.';
    return { title, detail, sids, evidence: NOTES.silence };
  }
  return wasLeader
    ? {
        title,
        detail: 'It was the leader, and nothing can be written without one.',
        sids,
        evidence: NOTES.leader,
      }
    : { title, detail: 'The size of a majority stays the same.', sids, evidence: NOTES.majority };
}

/**
 * Lists the links that were already cut when the replay starts. Several cuts together may have
 * broken the quorum, but a replay's first step shows only the last cut.
 */
function describeEarlierCuts(excerpt: Excerpt, opening: Entry): Evidence | null {
  const [{ sids }, picture] = [excerpt, pictureBefore(excerpt, opening)];
  const cuts = sids.flatMap((from) =>
    sids.flatMap((to) => {
      if (picture.links.cable(from, to) !== 'held') return [];
      if (picture.links.cable(to, from) !== 'held') return `${from}→${to}`;
      return from < to ? `${from}–${to}` : [];
    }),
  );
  return cuts.length === 0 ? null : note('Links that were cut already', cuts.join(', '));
}

/**
 * Describes the sides of a partition. Servers that are in none of the `groups` form one more side.
 */
function describeSides(groups: readonly (readonly number[])[], sids: readonly number[]): string {
  const rest = sids.filter((sid) => !groups.flat().includes(sid));
  const sides = [...groups, rest].filter((side) => side.length > 0);
  if (sides.length > 2) {
    return sides.every((side) => side.length === 1)
      ? `${serverListTitle(sides.flat())} are all cut off from each other.`
      : `Its sides are cut off from each other: ${sides.map((side) => side.join(', ')).join(' | ')}.`;
  }
  const [smallest = []] = groups.toSorted((one, other) => one.length - other.length);
  return plural(
    smallest,
    '{Servers} is cut off from the others.',
    '{Servers} are cut off from the others.',
  );
}

function describeNetwork(
  { record: { event } }: Entry,
  sids: readonly number[],
): Omit<StepText, 'sids'> | null {
  const command = event.type === 'deed' ? event.parsed : undefined;
  switch (command?.verb) {
    case 'partition':
      return {
        title: 'The network splits',
        detail: describeSides(command.groups, sids),
        evidence: NOTES.silence,
      };
    case 'hold':
      return {
        title: command.way.both
          ? `The link between servers ${command.way.from} and ${command.way.to} is cut`
          : `The link from server ${command.way.from} to server ${command.way.to} is cut`,
        detail: 'Messages on it no longer arrive.',
        evidence: NOTES.silence,
      };
    case 'slow':
      // A short delay gets no step, because it cannot cause an election.
      if (command.latencyMs < MIN_WAIT_MS) return null;
      return {
        title: `The link between servers ${command.way.from} and ${command.way.to} slows down`,
        detail: `Messages take ${durationText(command.latencyMs)}.`,
        evidence: NOTES.silence,
      };
    case 'break':
      return {
        title: `The connections between servers ${idList(command.between)} break`,
        detail: 'Messages that were on the way are lost.',
        evidence: NOTES.leader,
      };
    case 'heal':
    case 'release':
      return {
        title: command.verb === 'heal' ? 'The network heals' : 'A link heals',
        detail: 'Messages get through again.',
        evidence: NOTES.majority,
      };
    default:
      return null;
  }
}

/**
 * Returns the events among `entries` at which a server gives up its role. A learner that loses its
 * leader is left out, because the step of its first vote describes that.
 */
export function findLossKeys(entries: readonly Entry[]): readonly KeyEvent[] {
  return select(entries, 'state').flatMap((entry): KeyEvent | [] => {
    const { state, cause } = entry.record.event;
    const detail = LOSS_DETAILS[cause.kind];
    if (state !== 'LOOKING' || detail === undefined) return [];
    const describe = ({ sids }: StepContext): StepText => ({
      title:
        cause.kind === 'olderEpoch' || cause.kind === 'reconfigured'
          ? plural(sids, '{Servers} looks for a leader again', '{Servers} look for a leader again')
          : plural(sids, '{Servers} steps down', '{Servers} step down'),
      detail,
      sids,
      evidence: NOTES.majority,
    });
    return { entry, kind: 'lost', variant: cause.kind, describe };
  });
}

const LOSS_DETAILS: Readonly<Partial<Record<StateCause['kind'], string>>> = {
  steppedDown: 'A leader cannot go on without a majority that follows it.',
  epochNotAgreed: 'Winning the vote was not enough, because the new epoch was never established.',
  olderEpoch: 'A server refuses a leader whose epoch is older than one it has accepted.',
  counterExhausted: 'The epoch has run out of zxids.',
  reconfigured: 'The members of the ensemble have changed.',
};

/** Adds a step for the time between the opening faults and `looking`, at which a server gives up its role. */
export function withWaitStep(
  steps: readonly ReplayStep[],
  { entries }: Excerpt,
  looking: Entry,
): readonly ReplayStep[] {
  const at = steps.findLastIndex(({ kind, atMs }) => kind === 'fault' && atMs < looking.atMs);
  const [first, last] = [steps[0], steps[at]];
  if (first === undefined || last === undefined || looking.atMs - last.atMs < MIN_WAIT_MS)
    return steps;
  // The fault that silenced the server was not recorded, only the moment when the silence was
  // noticed. So the length of the wait is unknown.
  if (first.servers.some(({ sid, absence }) => absence === 'silent' && first.sids.includes(sid)))
    return steps;
  const waits = last.servers.flatMap(({ sid, state, absence }) => {
    const end = select(entries, 'state', sid).find(({ atMs }) => atMs >= looking.atMs);
    const isWaiting =
      absence === null && state !== 'LOOKING' && end?.record.event.state === 'LOOKING';
    return isWaiting ? [[sid, end.atMs - first.atMs] as const] : [];
  });
  const own = sidOf(looking);
  const opening = select(entries, 'deed').find(({ atMs }) => atMs === first.atMs);
  const command = opening?.record.event.parsed;
  const peers = command?.verb === 'break' ? command.between : first.sids;
  // A cut link can hide from a server that its peer has closed their connection. Only a cut between
  // these two servers does that; a cut elsewhere does not.
  const isHidden = last.cutLinks.some(
    (link) => peers.length === 0 || link.every((end) => end === own || peers.includes(end)),
  );
  const isSilent =
    isHidden ||
    last.servers.some((each) => first.sids.includes(each.sid) && !closesConnections(each.absence));
  const isLeader = stepsDown(looking);
  const drop = select(entries, 'learnerDropped', own).findLast(
    ({ atMs, record }) => atMs < looking.atMs && peers.includes(Number(record.event.learner)),
  );
  const wait = durationText(looking.atMs - first.atMs);
  return steps.toSpliced(at + 1, 0, {
    ...last,
    kind: 'wait',
    method: isLeader ? 'Leader.lead' : 'Learner.readPacket',
    title: isLeader
      ? `${wait} pass before server ${own} steps down`
      : `${wait} pass before server ${own} notices`,
    detail: isSilent
      ? 'Only a timeout can reveal silence.'
      : isLeader && drop !== undefined
        ? `It lost server ${drop.record.event.learner} after ${durationText(drop.atMs - first.atMs)}, but counts its followers only once per tick.`
        : 'Until then it keeps its role.',
    sids: waits.map(([sid]) => sid),
    evidence: isSilent ? NOTES.timeout : last.evidence,
    waitsMs: new Map(isSilent ? waits : []),
  });
}

/**
 * Whether the event is a leader stepping down. A follower gives up its role as soon as it notices a
 * loss, but a leader may have noticed long before it steps down.
 */
export const stepsDown = ({ record: { event } }: Entry): boolean =>
  event.type === 'state' && event.cause.kind === 'steppedDown';

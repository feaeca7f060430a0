/** Builds the narrated replay of an election, a join or a write from a timeline's events. Pure. */

import type { Entry } from '../../model/timeline/causalOrder.ts';
import { REPLAYABLE_TXN_COUNT } from '../../recording/past/past.ts';
import { isSlowed } from '../../recording/slowMotion.ts';
import { slowedSuffix } from '../words/sentence.ts';
import type { Timeline } from '../../model/timeline/timeline.ts';
import { zxidText } from '../words/zxidText.ts';
import { findOutages, type Outages } from '../../model/servers/outages.ts';
import type { Replay, ReplayStep, ReplaySubject } from './replay.ts';
import { ReplayState } from './replayState.ts';
import { sidOf } from '../../model/timeline/select.ts';
import { note } from './stepText.ts';
import { findWriteEvents } from './writeSteps.ts';
import { between } from './excerpt.ts';
import { replayElection } from './electionReplay.ts';
import { replayJoin } from './joinReplay.ts';
import { findProposal, replayWrite } from './writeReplay.ts';

/** Maximum number of steps. A longer replay keeps its first `OPENING_STEP_COUNT` steps and its last steps. */
const MAX_STEP_COUNT = 16;
const OPENING_STEP_COUNT = 4;

/** Events after `seenMs` are left out, because the lab simulates ahead of what it has shown. */
export function buildReplay(timeline: Timeline, subject: ReplaySubject, seenMs = Infinity): Replay {
  const seen = timeline.entries.slice(0, timeline.countAt(seenMs));
  const actor = findActor(seen, subject);
  const entries = seen.filter((entry) => !timeline.seats.concernsSpectator(entry, actor));
  const recording = { timeline, entries, outages: findOutages(entries) };
  const replay =
    subject.kind === 'write'
      ? replayWrite(recording, subject.zxid, subject.atMs)
      : subject.kind === 'join'
        ? replayJoin(recording, subject.sid, subject.fromMs)
        : replayElection(recording, subject.fromMs);
  if (replay === null || replay.steps.length === 0)
    return notRecorded(timeline, recording.outages, subject);
  const caveats = [...replay.caveats];
  if (timeline.disabledRule !== null) {
    caveats.push(
      'This run has a rule or a bug fix switched off, so it may break the rules described here.',
    );
  }
  const [fromMs, untilMs] = [replay.steps[0]?.atMs ?? 0, replay.steps.at(-1)?.atMs ?? 0];
  const wasSlowed =
    subject.kind !== 'write' &&
    between(entries, fromMs, untilMs).some(({ record }) => isSlowed(record.event));
  return {
    ...replay,
    summary: replay.summary + slowedSuffix(wasSlowed),
    steps: shorten(replay.steps),
    caveats,
  };
}

/**
 * Returns the server that joins, or that received the write from its client, or 0 if there is none. That server is
 * drawn even if it is a spectator.
 */
function findActor(entries: readonly Entry[], subject: ReplaySubject): number {
  if (subject.kind !== 'write') return subject.kind === 'join' ? subject.sid : 0;
  const proposed = findProposal(entries, subject.zxid, subject.atMs);
  const [start] = proposed === undefined ? [] : findWriteEvents(entries, proposed);
  return start === undefined ? 0 : sidOf(start);
}

function shorten(all: readonly ReplayStep[]): readonly ReplayStep[] {
  let steps = all;
  // Servers that start one by one repeat these kinds of step. Drop the repeats first, so that steps that occur only
  // once are kept.
  for (const repeated of ['noQuorum', 'load']) {
    if (steps.length <= MAX_STEP_COUNT) break;
    const kept = [steps.find(({ kind }) => kind === repeated), steps.at(-1)];
    steps = steps.filter((step) => step.kind !== repeated || kept.includes(step));
  }
  const count = steps.length - MAX_STEP_COUNT + 1;
  const last = steps[OPENING_STEP_COUNT + count - 1];
  if (count <= 1 || last === undefined) return steps;
  return steps.toSpliced(OPENING_STEP_COUNT, count, {
    ...last,
    kind: 'gap',
    title: `${count} steps are left out`,
    detail: 'This is the state after them.',
    sids: [],
    method: undefined,
    dials: [],
    messages: [],
    evidence: note('To see everything', 'Close the replay and step through the timeline.'),
  });
}

function notRecorded(timeline: Timeline, outages: Outages, subject: ReplaySubject): Replay {
  const isWrite = subject.kind === 'write';
  const atMs = Math.min(isWrite ? subject.atMs : subject.fromMs, timeline.span?.toMs ?? 0);
  const voters = timeline.pictureAt(atMs).membership.allVoters;
  const state = new ReplayState(timeline, outages, atMs);
  const step: ReplayStep = {
    kind: 'gap',
    title: isWrite
      ? `The messages of ${zxidText(subject.zxid)} were not recorded`
      : 'These events were not recorded',
    detail: 'There are no steps to show.',
    evidence: note(
      'What is recorded',
      `A new tab inherits the messages of the last ${REPLAYABLE_TXN_COUNT} transactions from an older voter’s tab. Under load, tabs record only a sample and drop their oldest events.`,
    ),
    atMs,
    sids: [],
    servers: voters.map((sid) => state.server(sid)),
    messages: [],
    cutLinks: [],
    connections: new Map(),
    logs: state.logs,
  };
  return {
    title: 'Nothing to replay',
    summary: 'Events are missing',
    voters,
    steps: [step],
    caveats: [],
    identity: [],
  };
}

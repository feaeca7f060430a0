/** Shortens the replay of an election or a join to a few steps in plain words, for somebody new to ZooKeeper. Pure. */

import type { Replay, ReplayStep, StepKind } from './replay.ts';

/** Returns the short version, or the unchanged replay if it lacks a step that the short version needs. */
export function briefReplay(replay: Replay): Replay {
  const find = (kind: StepKind): ReplayStep | undefined =>
    replay.steps.findLast((step) => step.kind === kind);
  const [first, last] = [replay.steps[0], replay.steps.at(-1)];
  const leader = last?.servers.find(({ state, isServing }) => state === 'LEADING' && isServing);
  if (first === undefined || last === undefined || leader === undefined) return replay;
  const [won, sync] = [find('won'), find('sync')];
  const joiner = find('joined')?.sids[0];
  const retell = (step: ReplayStep, title: string, detail: string): ReplayStep => ({
    ...step,
    title,
    detail,
    method: undefined,
    servers: step.servers.map((server) => ({ ...server, ballots: null })),
    evidence: { kind: 'note', heading: '', text: '' },
  });
  if (won !== undefined) {
    const voteIndex = replay.steps.findIndex(({ kind }) => kind !== 'missed' && kind !== 'fault');
    const opening =
      first.kind === 'missed'
        ? replay.steps.slice(0, voteIndex).map((step) => retell(step, step.title, step.detail))
        : [retell(first, first.title, 'Without a leader, nothing can be written.')];
    const steps = [
      ...opening,
      retell(won, `A majority elects server ${leader.sid}`, 'None of them has newer data.'),
      retell(last, 'Writes continue', 'Every committed write is still there.'),
    ];
    return { ...replay, steps };
  }
  if (sync === undefined || joiner === undefined) return replay;
  const steps = [
    retell(first, first.title, 'The others have carried on without it.'),
    retell(sync, `Server ${leader.sid} brings it up to date`, 'The leader stays the same.'),
    retell(last, `Server ${joiner} has caught up`, 'It has every committed write.'),
  ];
  return { ...replay, steps };
}

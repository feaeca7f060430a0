/** What the demo's headline says, and when its next suggestion can be tried. */

import { expect, it } from 'vitest';
import { sessionId } from '../../../../../src/core/wire/ids.ts';
import type { WorkerStatus } from '../../../../../src/room/demo/snapshot.ts';
import {
  NewsTracker,
  type Scene,
  describeDemo,
} from '../../../../../src/ui/panels/demo/demoHeadline.ts';
import { suggest } from '../../../../../src/ui/panels/demo/suggestions.ts';

function sceneOf(names: string[], changes: Partial<Scene> = {}, step = 0): Scene {
  const queue = names.map((name) => ({
    name,
    session: sessionId(BigInt(name.length)),
    isPhone: false,
    status: null,
    path: `/demo/lock/${name}`,
    number: '0',
  }));
  return {
    snapshot: {
      colour: 'purple',
      online: queue,
      queue,
      microphone: [],
      jobCount: 1,
      problem: null,
      step,
    },
    leader: { sid: 3, epoch: 1n },
    hasMajority: true,
    holderAbsence: null,
    successor: queue[1] ?? null,
    orphan: null,
    cutOffSids: [],
    ...changes,
  };
}

function titleAfter(...scenes: Scene[]): string {
  const tracker = new NewsTracker();
  for (const scene of scenes) tracker.update(scene);
  return describeDemo(scenes.at(-1) ?? expect.fail(), tracker.news).title;
}

const ELECTED = { leader: { sid: 2, epoch: 2n } };

it('says that the lock stayed through an election only if it did', () => {
  const before = sceneOf(['Alice', 'Bob']);
  expect(titleAfter(before, sceneOf(['Alice', 'Bob'], ELECTED))).toContain('Alice still holds');
  expect(titleAfter(before, sceneOf(['Bob'], ELECTED))).toContain('Bob holds the lock, so');
});

it('says why a waiting worker is lost with the leader’s tab', () => {
  const scene = sceneOf(['Alice', 'Bob'], ELECTED);
  const { detail } = describeDemo(
    { ...scene, orphan: scene.successor },
    { kind: 'election', former: 3 },
  );
  expect(detail).toContain('Bob ran in the tab that closed');
});

it.each(['before', 'after'])(
  'names the new leader if the holder’s tab was seen to close %s the election',
  (order) => {
    const { snapshot, ...rest } = sceneOf(['Carol', 'Bob']);
    const queue = snapshot.queue.map((each) => ({ ...each, status: { home: 3 } as WorkerStatus }));
    const start = { ...rest, snapshot: { ...snapshot, queue } };
    const closed = { holderAbsence: 'tabClosed' } as const;
    const between = { ...start, ...(order === 'before' ? closed : ELECTED) };
    expect(titleAfter(start, between, { ...start, ...closed, ...ELECTED })).toBe(
      'Server 2 was elected leader.',
    );
  },
);

it('names the new leader while nobody holds the lock', () => {
  expect(titleAfter(sceneOf([]), sceneOf([], ELECTED))).toBe('Server 2 was elected leader.');
});

it.each<Partial<Scene>>([
  { holderAbsence: 'cutOff' },
  { holderAbsence: 'tabClosed' },
  { cutOffSids: [1] },
])('does not repeat an election after %o', (later) => {
  const scenes = [{}, ELECTED, { ...ELECTED, ...later }].map((each) => sceneOf(['Alice'], each));
  expect(titleAfter(...scenes)).not.toContain('elected');
});

it('blames a partition for moving the lock only if it cut off the holder’s tab', () => {
  const { snapshot, ...rest } = sceneOf(['Carol', 'Bob']);
  const queue = snapshot.queue.map((each) => ({ ...each, status: { home: 3 } as WorkerStatus }));
  const before = { ...rest, snapshot: { ...snapshot, queue } };
  const after = (sid: number): Scene => sceneOf(['Bob'], { ...ELECTED, cutOffSids: [sid] });
  expect(titleAfter(before, after(3))).toBe('Carol’s session expired, so Bob holds the lock.');
  expect(titleAfter(before, after(1))).not.toContain('expired');
});

it('blames an expired session only if the holder was out of reach', () => {
  const after = sceneOf(['Bob']);
  expect(titleAfter(sceneOf(['Alice', 'Bob'], { holderAbsence: 'cutOff' }), after)).toContain(
    'expired',
  );
  expect(titleAfter(sceneOf(['Alice', 'Bob']), after)).not.toContain('expired');
});

it('says that a reloaded worker’s session is running out, and promises the lock to nobody who is gone too', () => {
  const reloaded = sceneOf(['Alice', 'Bob'], { holderAbsence: 'reloaded', successor: null });
  expect(describeDemo(reloaded, null)).toEqual({
    title: 'Alice’s tab is back, but its old session still holds the lock.',
    detail: 'Work waits until that session runs out.',
  });
});

it('does not offer to crash the leader while the lock is about to move anyway', () => {
  const voters = { count: 3, running: [1, 2, 3], isRestarting: false };
  expect(suggest(sceneOf(['Alice'], { holderAbsence: 'reloaded' }), voters)?.action).toBeNull();
});

it('says so if crashing the leader will cost the quorum', () => {
  const textWith = (running: number[]) =>
    suggest(sceneOf(['Alice']), { count: 3, running, isRestarting: false })?.text;
  expect(textWith([1, 2])).toContain('no quorum for 10 s');
  expect(textWith([1, 2, 3])).not.toContain('quorum');
});

it('cuts the only worker off just until its session has expired, and tells of its return', () => {
  const voters = { count: 1, running: [1], isRestarting: false };
  const actionWith = (...names: string[]) => suggest(sceneOf(names, {}, 1), voters)?.action;
  expect(actionWith('Alice')).toMatchObject({ durationMs: 15_000 });
  expect(actionWith('Alice', 'Bob')).toMatchObject({ durationMs: Infinity });
  const expired = [sceneOf(['Alice'], { holderAbsence: 'cutOff' }), sceneOf([])];
  expect(titleAfter(...expired)).toBe('Alice’s session expired, so nobody holds the lock.');
  expect(titleAfter(...expired, sceneOf(['Alice']))).toContain('holds the lock with a new one');
  expect(suggest(sceneOf([], {}, 2), voters)?.action).toBeNull();
});

it('offers the colour only once the cut-off holder has lost the lock', () => {
  const voters = { count: 3, running: [1, 2, 3], isRestarting: false };
  expect(suggest(sceneOf(['Alice'], { holderAbsence: 'cutOff' }, 2), voters)?.action).toBeNull();
  expect(suggest(sceneOf(['Bob'], {}, 2), voters)?.action).toEqual({ colour: 'teal' });
});

it.each([
  [3, [1, 2, 3], [1, 2]],
  [5, [1, 2, 4, 5], [1, 2]],
  [4, [1, 2, 3, 4], [1, 2]],
])('crashes just enough of %i voters to lose the quorum', (count, running, servers) => {
  const suggestion = suggest(sceneOf(['Alice'], {}, 3), { count, running, isRestarting: false });
  expect(suggestion?.action).toMatchObject({ fault: { servers } });
});

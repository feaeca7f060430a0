/** What the cluster view says about servers and links, checked against the events of a lab run. */

import { describe, expect, it } from 'vitest';
import type { ProbeRecord } from '../../../../../src/core/ports/probe.ts';
import { sid, zxid } from '../../../../../src/core/wire/ids.ts';
import { Membership } from '../../../../../src/events/recording/membership.ts';
import { serverViews } from '../../../../../src/events/model/servers/serverViews.ts';
import { Timeline } from '../../../../../src/events/model/timeline/timeline.ts';
import { Playback } from '../../../../../src/extras/lab/playback.ts';
import { pausedFlights } from '../../../../../src/ui/views/cluster/pausedFlights.ts';
import {
  describeConnections,
  describeTransport,
  drawnLinks,
} from '../../../../../src/ui/views/cluster/peerLinks.ts';
import { describeCard } from '../../../../../src/events/narration/cards/cardText.ts';
import { momentAt, playRun } from '../../../events/labRun.ts';

const SETUP = { participantCount: 3, observerCount: 0, pace: 'quick', withoutRule: null } as const;

/** Starts three servers, then runs each command with 300 ms after it. */
function record(...commands: readonly string[]): Timeline {
  const records: ProbeRecord[] = [];
  const playback = new Playback(
    { setup: { ...SETUP, seed: 1 }, commands: [] },
    { record: (each) => records.push(each), client: () => {} },
  );
  for (const [index, command] of ['start 1 2 3', ...commands].entries()) {
    playback.do(command);
    playback.playUntil(300 * (index + 1));
  }
  const timeline = new Timeline({ self: 0, membership: Membership.ofCount(3), isLab: true });
  timeline.add({ sid: sid(0), records, missedCount: 0 });
  return timeline;
}

function statusesAt(timeline: Timeline, atMs = Infinity) {
  const snapshot = momentAt(timeline, atMs);
  const directionOf = (from: number, to: number) => snapshot.picture.links.cable(from, to);
  return snapshot.servers.map((server) =>
    describeCard(server, { ...snapshot, faults: [], directionOf }),
  );
}

/** The state lines of a server over the whole run, without repetitions. */
const linesOf = (timeline: Timeline, server: number): readonly (string | undefined)[] =>
  timeline.rows
    .flatMap((row) => [row.atMs, row.type === 'message' ? (row.receivedMs ?? row.atMs) : row.atMs])
    .sort((a, b) => a - b)
    .map((atMs) => statusesAt(timeline, atMs)[server - 1]?.line)
    .filter((line, index, all) => line !== all[index - 1]);

describe('a server’s state line', () => {
  it('follows an election from the first vote to a synchronized follower', () => {
    const lines = linesOf(record(), 1);
    expect(lines).toContain('votes for itself');
    expect(lines).toContainEqual(expect.stringMatching(/^votes for server 3 · [23]\/3$/));
    expect(lines.slice(-2)).toEqual(['syncing with the leader', 'epoch 1 · in sync']);
  });

  it('does not say that a follower syncs when it has lost its leader', () => {
    const lines = linesOf(record('crash 3'), 1);
    const later = lines.slice(lines.indexOf('epoch 1 · in sync'));
    expect(later.slice(1, 4)).toEqual(['epoch 1', 'stopped serving', 'empty log']);
  });

  it('counts the ACKs that the leader has received, not those still in flight', () => {
    const timeline = record('client Alice 3', 'hold 1 > 3', 'hold 2 > 3', 'create Alice /x 1');
    expect(statusesAt(timeline)[2]?.line).toBe('cut off · 1 of 2 ACKs');
    expect(linesOf(record('client Alice 3'), 3)).toContain('epoch 1 · 1 of 2 ACKs');
  });

  it('says how far a follower is behind, and when it is cut off', () => {
    const lines = linesOf(record('client Alice 3', 'create Alice /x 1', 'partition 1 | 2 3'), 1);
    expect(lines.slice(-3)).toEqual([
      'epoch 1 · 1 behind',
      'epoch 1 · in sync',
      'epoch 1 · cut off',
    ]);
  });

  it('calls the isolated leader cut off, not the majority that has lost it', () => {
    const timeline = record('partition 3 | 1 2');
    expect(statusesAt(timeline, 301).map(({ line }) => line)).toEqual([
      'leader unreachable',
      'leader unreachable',
      'epoch 1 · cut off',
    ]);
  });

  it.each([
    ['crash 3', 'Crashed'],
    ['stop 3', 'Stopped'],
    ['freeze 3', 'Frozen'],
  ])('remembers the leader’s role after “%s”', (command, label) => {
    expect(statusesAt(record(command))[2]).toMatchObject({
      role: null,
      label,
      line: 'was the leader of epoch 1',
      tileLine: 'led in epoch 1',
    });
  });
});

it('a link to a server that is crashed in its tab is not drawn as working, unlike one to a frozen server', () => {
  const timeline = record();
  const picture = timeline.pictureAt(Infinity);
  const boxes = [1, 2, 3].map(
    (id) =>
      ({ sid: id, shape: 'card', isOnPolygon: true, x: 0, y: 0, width: 1, height: 1 }) as const,
  );
  const statesWith = (halt: 'crashed' | 'frozen') => {
    const servers = serverViews(picture, timeline).map((server) =>
      server.sid === 3 ? { ...server, halt } : server,
    );
    const context = { picture, servers, faults: [], directionOf: () => 'open' as const };
    return drawnLinks(boxes, context).map(({ state }) => state);
  };
  expect(statesWith('crashed')).toEqual(['up', null, null]);
  expect(statesWith('frozen')).toEqual(['up', 'up', 'up']);
});

it('messages that wait on a cut link are drawn as one for each direction', () => {
  const timeline = record('client Alice 3', 'hold 1 3', 'create Alice /x 1');
  const queues = pausedFlights(timeline, timeline.pictureAt(1_000), 1_000, null).filter(
    ({ row }) => row.from === 3 && row.to === 1,
  );
  expect(queues).toHaveLength(1);
  expect(queues[0]?.queuedCount).toBeGreaterThanOrEqual(2);
});

describe('the details of a link', () => {
  const textsOf = (timeline: Timeline, low: number, high: number) =>
    describeConnections(timeline.pictureAt(Infinity), low, high).map(({ isOpen, sentences }) => ({
      isOpen,
      text: sentences.join(' '),
    }));

  it('say who opened each connection, and why that of the lower id was dropped', () => {
    expect(textsOf(record(), 1, 3)).toEqual([
      { isOpen: true, text: expect.stringMatching(/^Server 3 opened it.*Server 1 also.*lower id/) },
      { isOpen: true, text: expect.stringMatching(/^Server 1 opened it to its leader, server 3/) },
    ]);
  });

  it('show a quorum connection between two followers only once one of them leads', () => {
    expect(textsOf(record(), 1, 2)[1]?.isOpen).toBe(false);
    const failover = record('crash 3', 'heal');
    expect(textsOf(failover, 1, 2)[1]?.isOpen).toBe(true);
    expect(textsOf(failover, 1, 3).map(({ isOpen }) => isOpen)).toEqual([false, false]);
  });

  it.each([
    [{ via: 'webrtc' }, 'WebRTC'],
    [{ via: 'broadcast' }, 'BroadcastChannel'],
    [{ via: null, relayed: true }, 'room server relays'],
  ] as const)('name the transport %o', (transport, name) => {
    expect(describeTransport({ state: 'up', reason: '', ...transport }, 'room')).toContain(name);
  });
});

it('never calls a follower in sync after a digest mismatch', () => {
  const timeline = playRun([], { untilMs: 400 });
  const lineOfFollower = (): string | undefined => {
    const moment = momentAt(timeline, Infinity);
    return moment.servers.map(
      (server) => describeCard(server, { ...moment, faults: [], directionOf: () => 'open' }).line,
    )[0];
  };
  expect(lineOfFollower()).toBe('epoch 1 · in sync');
  const event = {
    topic: 'storage',
    type: 'digestMismatch',
    zxid: zxid(1n),
    expected: 1n,
    actual: 2n,
  } as const;
  const record = { sid: sid(1), timeMs: 500, wallTimeMs: 500, sequence: 0, event };
  timeline.add({ sid: sid(1), records: [record], missedCount: 0 });
  expect(lineOfFollower()).toBe('epoch 1 · data differs');
});

/** Compares the client messages in the cluster diagram with those on the simulated network. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { decodeSegment } from '../../../../src/extras/lab/clientSegments.ts';
import type { LabSegmentRecord } from '../../../../src/extras/lab/labMessages.ts';
import { Playback } from '../../../../src/extras/lab/playback.ts';
import { messageMarks } from '../../../../src/extras/lab/pages/lab/labClusterModel.ts';
import {
  type ClientMessage,
  ClientMessageLog,
} from '../../../../src/extras/lab/pages/lab/clients/clientMessageLog.ts';

const setup = { participantCount: 3, observerCount: 0, pace: 'quick', withoutRule: null } as const;

function play(seed: number) {
  const mail: LabSegmentRecord[] = [];
  /** When each client last lost its connection. */
  const lostMs = new Map<string, number>();
  const playback: Playback = new Playback(
    { setup: { ...setup, seed }, commands: [] },
    {
      record: () => {},
      client: (name, event) => {
        if (event.type === 'lost') lostMs.set(name, playback.position.timeMs);
      },
      segment: (each) => mail.push({ ...playback.position, event: decodeSegment(each) }),
    },
  );
  return { playback, mail, lostMs };
}

const doings = fc.constantFrom(
  'create Alice /a 1',
  'set Alice /a 2',
  'read Bob /a',
  'read Bob /a',
  'client Alice 3',
  'client Alice 1',
  'cut Bob',
  'freeze 1',
  'thaw 1',
  'freeze Bob',
  'thaw Bob',
  'crash 2',
  'powerOff 1',
  'start 1 2',
  'heal',
);
const pauses = fc.oneof(
  { weight: 4, arbitrary: fc.double({ min: 0.05, max: 0.5, noNaN: true }) },
  { weight: 1, arbitrary: fc.constant(1_500) },
);

it('Messages of clients are shown exactly where the network has them', async () => {
  const counts = { flying: 0, waiting: 0 };
  const steps = fc.array(fc.tuple(doings, pauses), { minLength: 5, maxLength: 25 });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 500 }), steps, (seed, steps) => {
      const { playback, mail, lostMs } = play(seed);
      const { world } = playback;
      const { network } = world.ensemble.simulation;
      for (const command of ['start 1 2 3', 'client Alice 1', 'client Bob 2']) {
        playback.do(command);
        playback.playUntil(playback.position.timeMs + 400);
      }
      const frozen = new Set<string>();
      for (const [command, forMs] of steps) {
        playback.do(command);
        const [verb, name = ''] = command.split(' ');
        if (verb === 'freeze') frozen.add(name);
        if (verb === 'thaw') frozen.delete(name);
        playback.playUntil(playback.position.timeMs + forMs);
        const { timeMs } = playback.position;
        const mailbox = new ClientMessageLog();
        mailbox.add(mail);
        const shown = mailbox.at(playback.position);
        const carried = network
          .onTheWay()
          .filter(({ port, offsetBytes, endBytes }) => port === 'client' && offsetBytes < endBytes);
        const isIt = ({ sent, dueMs }: ClientMessage, segment: (typeof carried)[number]): boolean =>
          sent.timeMs === segment.leftMs && dueMs === segment.dueMs;
        for (const letter of shown) {
          const isCarried = carried.some((segment) => isIt(letter, segment));
          const to = letter.toServer ? letter.server : letter.client;
          // A delivered segment stays until it is read.
          const isAsleep =
            frozen.has(String(to)) ||
            (letter.toServer && !world.ensemble.machine(letter.server).world?.clock.running);
          expect(isCarried || (isAsleep && letter.dueMs <= timeMs)).toBe(true);
          counts[letter.dueMs <= timeMs ? 'waiting' : 'flying']++;
        }
        for (const segment of carried) {
          const letter = shown.find((each) => isIt(each, segment));
          const isAbandoned = [...lostMs.values()].some((atMs) => segment.leftMs <= atMs);
          expect(letter !== undefined || isAbandoned).toBe(true);
        }
      }
    }),
    { numRuns: 60, seed: 1 },
  );
  expect(counts.flying).toBeGreaterThan(50);
  expect(counts.waiting).toBeGreaterThan(30);
});

it('A request to a frozen server waits in front of it, and is read when it thaws', () => {
  const { playback, mail } = play(7);
  const lettersAt = (timeMs: number) => {
    playback.playUntil(timeMs);
    const mailbox = new ClientMessageLog();
    mailbox.add(mail);
    return messageMarks(mailbox.at(playback.position), timeMs).map(
      ({ label, isToServer, fraction }) =>
        `${isToServer ? 'request' : 'reply'} ${label} at ${fraction}`,
    );
  };
  playback.do('start 1 2 3');
  playback.playUntil(300);
  playback.do('client Alice 1');
  playback.playUntil(400);
  playback.do('freeze 1');
  playback.do('create Alice /hello 42');
  playback.do('read Alice /hello');
  expect(lettersAt(500)).toEqual(['request create /hello, read /hello at 1']);
  playback.do('thaw 1');
  expect(lettersAt(500.01)).toEqual([]);
});

it('Any earlier moment shows the same messages when it is recorded again from there', () => {
  const { playback, mail } = play(3);
  playback.do('start 1 2 3');
  playback.playUntil(300);
  playback.do('client Alice 1');
  playback.do('client Bob 3');
  playback.playUntil(400);
  playback.do('load Alice /load 1');
  const places = Array.from({ length: 100 }, (_, step) => {
    playback.playUntil(400 + step / 3);
    return playback.position;
  });
  const whole = new ClientMessageLog();
  whole.add(mail);
  for (const position of places) {
    const again = new ClientMessageLog();
    again.add(mail);
    again.cut(position);
    again.add(mail.filter(({ eventCount }) => eventCount > position.eventCount));
    for (const each of places) {
      expect(again.at(each).map(({ id }) => id)).toEqual(whole.at(each).map(({ id }) => id));
    }
  }
  expect(places.filter((position) => whole.at(position).length > 0).length).toBeGreaterThan(20);
});

import { expect, test } from 'vitest';
import { RepeatedLines } from '../../../src/cli/repeatedLines.ts';
import { LogProbe } from '../../../src/cli/serverLog.ts';
import { Simulation } from '../../../src/platform/sim/simWorld.ts';
import { sid, zxid } from '../../../src/core/wire/ids.ts';

function logOf(simulation: Simulation): { texts: string[]; add: (text: string) => void } {
  const texts: string[] = [];
  const { clock } = simulation.machine('server', sid(1)).boot();
  const repeated = new RepeatedLines(clock, ({ text }) => void texts.push(text));
  return { texts, add: (text) => repeated.add({ level: 'INFO', text, source: 'Learner' }) };
}

test('a repeated line is logged five times a minute, followed by a count and the last one', () => {
  const simulation = new Simulation(1);
  const { texts, add } = logOf(simulation);
  for (let epoch = 1; epoch <= 100; epoch++) {
    add(`Loses server 3 in epoch ${epoch}.`);
    add(`Is up to date with server 3 at 0x${epoch.toString(16)}00000000.`);
  }
  expect(texts).toHaveLength(11);
  expect(texts.at(-1)).toMatch(/^Suppressing repeated messages/);
  simulation.time.runFor(60_000);
  expect(texts.slice(11)).toEqual([
    'Suppressed 190 repeated messages; the last one follows',
    'Is up to date with server 3 at 0x6400000000.',
  ]);
  add('Loses server 3 in epoch 101.');
  expect(texts.at(-1)).toBe('Loses server 3 in epoch 101.');
});

test('infrequent lines and lines about different servers are never suppressed', () => {
  const simulation = new Simulation(1);
  const { texts, add } = logOf(simulation);
  for (let minute = 0; minute < 10; minute++) {
    for (let server = 1; server <= 9; server++) add(`Meets server ${server}, which is new.`);
    simulation.time.runFor(60_000);
  }
  expect(texts).toHaveLength(90);
  expect(texts.every((text) => text.startsWith('Meets'))).toBe(true);
});

test('a tree that differs is not logged again for every transaction', () => {
  const lines: string[] = [];
  const { clock } = new Simulation(1).machine('server', sid(1)).boot();
  const probe = new LogProbe(sid(1), () => {}, { clock, write: (line) => void lines.push(line) });
  for (let count = 1n; count <= 100n; count++) {
    const digests = { expected: count, actual: count + 1n };
    probe.emit({ topic: 'storage', type: 'digestMismatch', zxid: zxid(count), ...digests });
  }
  expect(lines).toHaveLength(6);
  expect(lines[0]).toMatch(/^ERROR .* Digest mismatch: .* after 0x1 /);
});

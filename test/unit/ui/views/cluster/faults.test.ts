/** The list of active faults has one line for each fault, however many servers report a part of it. */

import { expect, it } from 'vitest';
import { linkFaults } from '../../../../../src/ui/views/cluster/linkFaults.ts';
import {
  describeOrigin,
  describePartition,
  directionIn,
  summarizeFaults,
} from '../../../../../src/ui/views/cluster/faults.ts';
import { splitByLine } from '../../../../../src/ui/views/cluster/geometry.ts';
import {
  activeFaults,
  parseCommands,
  recentResets,
} from '../../../../../src/extras/lab/pages/lab/labClusterModel.ts';

const parse = (lines: readonly string[]) =>
  parseCommands(lines.map((command, timeMs) => ({ command, timeMs, eventCount: 0 })));

function faultsAfter(serverCount: number, ...lines: readonly string[]) {
  const sids = Array.from({ length: serverCount }, (_, index) => index + 1);
  return activeFaults(parse([`start ${sids.join(' ')}`, ...lines]), sids);
}

it.each([
  [3, 'partition 3 | 1 2', 'Server 3 is cut off from servers 1 and 2'],
  [5, 'partition 1 2 3 | 4 5', 'Servers 4 and 5 are cut off from servers 1, 2 and 3'],
  [5, 'partition 1 | 2 3', 'The network is partitioned: 1 | 2, 3 | 4, 5'],
  [3, 'hold 1 2', 'Server 1 is cut off from server 2'],
  [3, 'hold 1 > 2', 'Messages from server 1 do not reach server 2'],
  [3, 'slow 1 2 20', 'The link between servers 1 and 2 is slow'],
  [3, 'slow 2 > 1 20', 'Messages from server 2 to server 1 are delayed'],
  [3, 'cut Alice', 'Client Alice is cut off from the servers'],
  [3, 'freeze 2', 'Server 2 is frozen'],
])('with %i servers, “%s” gives one line', (count, command, line) => {
  expect(summarizeFaults(faultsAfter(count, command)).map(({ text }) => text)).toEqual([line]);
});

it('the servers that one command crashed in a room share a line', () => {
  const crash = (server: number, endsAtMs: number) =>
    ({
      server,
      part: 'life',
      state: 'broken',
      text: 'was crashed',
      active: { server, kind: 'process', state: 'crashed' },
      by: 1,
      endsAtMs,
    }) as const;
  const lines = summarizeFaults([crash(4, 60_020), crash(2, 60_000), crash(3, 10_000)]);
  expect(lines.map(({ text }) => text)).toEqual([
    'Servers 2 and 4 were crashed',
    'Server 3 was crashed',
  ]);
});

it('separate cuts get separate lines', () => {
  expect(summarizeFaults(faultsAfter(5, 'hold 1 2', 'hold 3 4')).map(({ text }) => text)).toEqual([
    'Server 1 is cut off from server 2',
    'Server 3 is cut off from server 4',
  ]);
});

it('a reset is listed only while it is recent', () => {
  const commands = parse(['break 2 1', 'break 3 1']);
  expect(summarizeFaults(recentResets(commands, 1)).map(({ text }) => text)).toEqual([
    'The connections between servers 1 and 3 were reset',
  ]);
});

it.each([
  [[], ['Cut', 'Cut 1 → 2', 'Cut 2 → 1', 'Slow down', 'Reset connections']],
  [['hold 1 > 2'], ['Heal', 'Cut', 'Cut 2 → 1', 'Slow down', 'Reset connections']],
  [
    ['slow 1 2 20', 'partition 1 | 2 3'],
    ['Heal', 'Slow down', 'Reset connections'],
  ],
])('after %j a link offers %j', (commands, labels) => {
  const faults = faultsAfter(3, ...commands);
  const choices = linkFaults(1, 2, (from, to) => directionIn(faults, from, to));
  expect(choices.map(({ label }) => label)).toEqual(labels);
});

it('a short stroke splits all servers by the line through it', () => {
  const [top, right, left] = [
    { x: 10, y: 0 },
    { x: 20, y: 10 },
    { x: 0, y: 10 },
  ];
  const stroke = [
    { x: 1, y: 5 },
    { x: 2, y: 5 },
  ] as const;
  expect(splitByLine(stroke, [top, right, left])).toEqual([[top], [right, left]]);
});

it('a partition separates clients and expires in a room, but not in the lab', () => {
  expect(describePartition([3], [1, 2], true)).toMatch(
    /only the servers on its side.*until you heal it/,
  );
  expect(describePartition([3], [1, 2], false)).toMatch(/still reach every server\.$/);
});

it('a fault that this tab caused is “caused by you”, which can follow any text', () => {
  expect(describeOrigin(2, 2, 58_200)).toBe('(caused by you · heals in 59 s)');
  expect(describeOrigin(2, 2, 3_500_000)).toBe('(caused by you)');
  expect(describeOrigin(2, 1, -5)).toBe('(caused by the user at server 2 · heals in 0 s)');
});

/** Data that goes backwards between two starts of a server. */

import { describe, expect, test } from 'vitest';
import { IncidentHost } from '../../../../src/extras/diagnose/incidentHost.ts';
import { file, read, serverLog, START } from './serverLogs.ts';

const start = (zxid: string): string[] => [
  'Starting server',
  `Snapshot loaded in 5 ms, highest zxid is ${zxid}, digest is 1`,
  'ZK Server started',
];
const vote = (zxid: string): string[] => [
  'Starting quorum peer',
  `New election. My id = 1, proposed zxid=${zxid}`,
];
const NEW_DIRECTORY = [
  'Starting server',
  'No snapshot found; starting with an empty tree',
  'ZK Server started',
];

const CASES: readonly [
  name: string,
  certainty: string | null,
  ...messages: (string | string[])[],
][] = [
  ['an empty start', 'certain', start('0x9'), start('0x0')],
  ['an empty second start', 'certain', start('0x0'), 'Creating new log file: log.1', start('0x0')],
  ['an empty start of 3.4', 'certain', vote('0x100000009'), vote('0x0')],
  [
    'an empty start after a SNAP',
    'certain',
    start('0x9'),
    'Getting a snapshot from leader 0xb',
    start('0x0'),
  ],
  ['a directory that is new twice', 'likely', NEW_DIRECTORY, NEW_DIRECTORY],
  ['older data', 'likely', start('0x9'), start('0x5')],
  ['a lost last log', 'possible', start('0x9'), 'Creating new log file: log.a', start('0x9')],
  ['growing data', null, start('0x0'), 'Creating new log file: log.1', start('0x9')],
  ['an unused server', null, start('0x0'), start('0x0')],
  ['an epoch without writes', null, vote('0x0'), vote('0x100000000').slice(1), vote('0x0')],
  ['an observer', null, start('0x9'), vote('0x8000000000000000')],
  ...['Truncating log to get in sync with the leader', 'Getting a snapshot from leader'].flatMap(
    (sync): typeof CASES => [
      [
        `${sync}, of a member`,
        null,
        vote('0x100000009'),
        `${sync} 0x100000005`,
        vote('0x100000005'),
      ],
      [`${sync}, of what was served`, 'certain', start('0x9'), `${sync} 0x5`, start('0x5')],
    ],
  ),
  ['a current backup', null, start('0x9'), start('0x9')],
  ['the restore command', null, start('0x9'), start('0x0'), 'Restore taken in 9 ms', start('0x5')],
];

describe.each<[string, (lines: string[]) => string[][]]>([
  ['one file', (lines) => [lines]],
  ['repeated lines', (lines) => [[...lines, ...lines]]],
  ['a copied file', (lines) => [lines, lines]],
  ['files in the wrong order', (lines) => [lines.slice(3), lines.slice(0, 3)]],
  ['files joined in the wrong order', (lines) => [[...lines.slice(3), ...lines.slice(0, 3)]]],
])('%s', (_, arrange) => {
  test.for(CASES)('%s: %s', async ([, certainty, ...messages]) => {
    const lines = messages.flat().map((text, at) => `03:00:${10 + at}.000 INFO ${text}`);
    const files = arrange(lines).map((part, at) => file(`zk.log.${at}`, serverLog(1, part)));
    const { finding } = await new IncidentHost().read(files, () => {});
    expect(finding.causes.filter(({ kind }) => kind === 'lostData')).toMatchObject(
      certainty === null ? [] : [{ certainty }],
    );
  });
});

test('an ensemble that starts empty is one cause', async () => {
  const { finding } = await read(
    ...START.map((lines) => [...lines, ...lines.map((line) => line.replace('03:', '04:'))]),
  );
  expect(finding.causes[0]).toMatchObject({ kind: 'lostData', servers: [1, 2, 3] });
});

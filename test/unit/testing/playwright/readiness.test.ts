/** Every fault, in each state that a room passes through after a change. */

import { expect, test } from 'vitest';
import { FAULT_VERBS } from '../../../../src/faults/fault.ts';
import type { AutomationFault } from '../../../../src/platform/browser/automationContract.ts';
import { assessReadiness, readNeeds } from '../../../../src/testing/playwright/readiness.ts';
import type {
  RoomState,
  SilentTab,
  TabState,
} from '../../../../src/testing/playwright/roomState.ts';

const PROCESS = ['start', 'stop', 'crash', 'powerOff', 'freeze', 'thaw', 'wipe'];
const DIRECT = [...PROCESS.map((verb) => `${verb} 2`), 'break 1 2'];
const LASTING = [
  'disk 2 slow',
  'clock 2 +5',
  'hold 1 2',
  'slow 1 2 5',
  'release 1 2',
  'partition 1 | 2',
];
const SESSION = ['expire 0x7', 'cut 0x7', 'hold 0x7', 'slow 0x7 5', 'release 0x7'];
const VOTERS = ['promote 2', 'demote 2'];
const ALL = [...DIRECT, ...LASTING, ...SESSION, ...VOTERS, 'heal', 'nonsense'];

const tab = (sid: number, leader: number | null, gone: readonly number[] = []): TabState => ({
  sid,
  server: sid,
  leader,
  state: leader === null ? 'LOOKING' : leader === sid ? 'LEADING' : 'FOLLOWING',
  serving: leader !== null,
  epoch: 1,
  zxid: '0x0',
  servers: [1, 2, 3],
  readOnly: false,
  stopped: null,
  members: [1, 2, 3].map((other) => ({
    sid: other,
    server: other,
    presence: gone.includes(other) ? 'closed' : 'here',
    state: null,
    link: null,
  })),
});

const fault = (
  server: number,
  part: AutomationFault['part'],
  isTimed = false,
): AutomationFault => ({
  server,
  part,
  isTimed,
  state: 'held',
  text: '',
  leftMs: 1,
});

/** `why` applies to the servers that are not in `tabs`. */
const room = (
  tabs: TabState[],
  why: SilentTab['why'] = 'closed',
  ...faults: AutomationFault[]
): RoomState => ({
  tabs,
  faults,
  syncLimitMs: 10_000,
  silent: [1, 2, 3].flatMap((sid) => (tabs.some((one) => one.sid === sid) ? [] : { sid, why })),
});

const TO_LEADER = [...SESSION, ...VOTERS];
const SURVIVORS = [tab(1, null, [3]), tab(2, null, [3])];

test('the table has every fault', () => {
  expect(ALL.map((line) => line.split(' ')[0])).toEqual(expect.arrayContaining([...FAULT_VERBS]));
});

test.each<[string, RoomState, string[]]>([
  ['all serve', room([tab(1, 3), tab(2, 3), tab(3, 3)]), []],
  ['server 2 loads', room([tab(1, 3), tab(3, 3)], 'loading'), [...DIRECT, ...LASTING, ...VOTERS]],
  [
    'nobody has seen it yet',
    room([tab(1, 3, [2]), tab(2, null), tab(3, 3, [2])]),
    [...DIRECT, ...VOTERS],
  ],
  ['it joins', room([tab(1, 3), tab(2, null), tab(3, 3)]), VOTERS],
  ['it is closed', room([tab(1, 3, [2]), tab(3, 3, [2])]), []],
  ['it hangs', room([tab(1, 3), tab(3, 3)], 'not answering'), []],
  ['it shows another page', room([tab(1, 3), tab(3, 3)], 'without a seat'), []],
  ['all load', room([], 'loading'), ALL],
  ['all are frozen', room([], 'frozen'), []],
  ['the leader has closed unnoticed', room([tab(1, 3), tab(2, 3)]), TO_LEADER],
  [
    'the leader is frozen',
    room([tab(1, 3), tab(2, 3), tab(3, 3)], 'closed', fault(3, 'sleep')),
    TO_LEADER,
  ],
  ['the leader has no followers', room([tab(1, null), tab(2, null), tab(3, 3)]), TO_LEADER],
  ['the others elect', room(SURVIVORS), TO_LEADER],
  [
    'they elect during a hold',
    room(SURVIVORS, 'closed', fault(1, 'session 0x7')),
    TO_LEADER.filter((line) => line !== 'release 0x7'),
  ],
  ['a majority is down', room(SURVIVORS, 'closed', fault(2, 'life')), []],
  ['it is down for a set time', room(SURVIVORS, 'closed', fault(2, 'life', true)), TO_LEADER],
])('the faults that wait while %s', (_, state, expected) => {
  const waiting = ALL.filter((line) => {
    const readiness = assessReadiness(state, readNeeds(line));
    return readiness.kind === 'waiting' || 'unconfirmed' in readiness;
  });
  expect(waiting).toEqual(expected);
});

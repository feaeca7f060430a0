import { expect, it } from 'vitest';
import { RunTextError } from '../../../../src/extras/lab/runTextError.ts';
import {
  playScenes,
  type ScriptScene,
  type SceneLine,
  type Script,
} from '../../../../src/extras/lab/scenes/scenes.ts';

const FIRST_NUMBER = 10;

/** The lines of a scene: commands, and checks that start with `!`. */
const script = (...scenes: readonly (readonly string[])[]): Script => {
  let number = FIRST_NUMBER;
  const lineOf = (line: string): SceneLine => {
    const [kind, text] = line.startsWith('! ')
      ? (['here', line.slice(2)] as const)
      : (['do', line] as const);
    return { number: number++, kind, text };
  };
  const ensemble = { number: 1, kind: 'do', text: 'ensemble 3 seed=7' } as const;
  return {
    ensemble,
    scenes: scenes.map((scene): ScriptScene => scene.map(lineOf)),
  };
};

const SERVING = ['start 1 2 3', 'until everybody serves'] as const;

it('A run in scenes is an ordinary run that also marks the end of each scene', () => {
  const { run, scenes } = playScenes(
    script(SERVING, ['crash 3', 'until server 2 leads', 'wait 50']),
  );
  expect(run.commands.map(({ command }) => command)).toEqual(['start 1 2 3', 'crash 3']);
  expect(scenes.map(({ end }) => end.commandCount)).toEqual([1, 2]);
  // Later than the end of the previous scene, so that the picture of that end does not show it.
  expect(run.commands[1]?.timeMs).toBeGreaterThan(scenes[0]?.end.timeMs ?? Infinity);
});

const WRITTEN = [
  ...SERVING,
  'client Alice 1',
  'until Alice has a server',
  'create Alice /a 1',
  'until 3 servers have /a 1 and 3 servers have saved /a 1',
];

/** The copy of the first znode on server 3, at the end of each scene: in memory, only on disk, and lost. */
const copiesOnServer3 = (...scenes: readonly (readonly string[])[]) =>
  playScenes(script(WRITTEN, ...scenes)).scenes.map(({ snapshots }) => {
    const copy = snapshots.at(-1)?.znodes[0]?.copies[2];
    return [copy?.data, copy?.logged?.data ?? null, copy?.lost];
  });

it('An uncommitted write is shown as only on disk, and as lost in the scene that truncates it', () => {
  expect(
    copiesOnServer3(
      ['hold 3 > 1', 'hold 3 > 2', 'set Alice /a 2', 'until server 3 has saved /a 2'],
      ['crash 3', 'until somebody leads', 'heal'],
      ['start 3', 'until everybody serves'],
      ['wait 1'],
    ),
  ).toEqual([
    ['1', null, null],
    ['1', '2', null],
    [null, '2', null],
    ['1', null, '2'],
    ['1', null, null],
  ]);
});

it('A wiped server has lost its data until it catches up', () => {
  expect(
    copiesOnServer3(
      ['wipe 3', 'until somebody leads', 'until Alice has a server'],
      ['set Alice /a 2', 'until Alice is told done', 'start 3', 'until everybody serves'],
    ).slice(1),
  ).toEqual([
    [null, null, '1'],
    ['2', null, null],
  ]);
});

it('Snapshots within a scene do not show a write before it happens', () => {
  const { scenes } = playScenes(script(WRITTEN, ['set Alice /a 2', 'wait 50']));
  const counts = scenes[1]?.snapshots.map(
    ({ znodes }) => znodes[0]?.copies.filter(({ data }) => data === '2').length,
  );
  expect([...new Set(counts)]).toEqual([0, 1, 2, 3]);
});

it.each([
  ['job Pay', ['done', 'duplicate']],
  ['file a.txt', ['lost', 'done']],
  ['fencedFile a.txt', ['done', 'rejected']],
])(
  'When an old lock holder works after the new one on "%s", the results are %j',
  (line, results) => {
    const lock = (name: string): readonly string[] => [
      `client ${name} 1`,
      `until ${name} has a server`,
      `create ${name} /lock ${name} ephemeral`,
      `until ${name} is told /lock`,
    ];
    const expire = ['freeze Alice', 'until Alice has expired and server 1 has no /lock'];
    const work = [line, 'work Bob', 'work Alice', '! Alice believes it owns /lock'];
    const { scenes } = playScenes(
      script([...SERVING, ...lock('Alice'), ...expire, ...lock('Bob'), ...work]),
    );
    const { resource, znodes } = scenes[0]?.snapshots.at(-1) ?? {};
    expect(resource?.uses.map(({ result }) => result)).toEqual(results);
    expect(znodes?.[0]?.owner).toBe('Bob');
  },
);

it.each([
  'somebody leads',
  'server 3 leads and not server 2 leads',
  'server 1 follows',
  'server 3 believes it leads',
  'Alice is at server 1',
  'Alice is told done',
  'not Alice waits',
  '3 servers have /a 2',
  'server 1 has saved /a 2',
  '3 servers have saved /a 2',
  'server 2 has no /b',
  'server 3 proposes',
  'server 3 commits',
  'Bob hears of /a',
  'server 3 sends PROPOSAL',
  'server 1 receives COMMIT',
  'server 1 reports flushed',
  'acceptedEpoch of server 1 is 1',
  'logicalclock of server 2 is 1',
  'recvset of server 3 is "1→3 2→3 3→3"',
  'it took less than 500 ms',
  'it took more than 50 ms',
])('A scene can check: %s', (fact) => {
  const clients = [
    'client Alice 1',
    'client Bob 2',
    'until Alice has a server and Bob has a server',
  ];
  const first = [
    'create Alice /a 1',
    'until 3 servers have /a 1',
    'watch Bob /a',
    'until Bob is told 1',
  ];
  const last = ['set Alice /a 2', 'until Alice is told done', 'wait 60'];
  const check = (claim: string) => () =>
    playScenes(script([...SERVING, ...clients, ...first], [...last, `! ${claim}`]));
  expect(check(fact)).not.toThrow();
  expect(check(`not ${fact}`)).toThrow(RunTextError);
});

it.each([
  [['fly 3'], 'Line 10: unknown command "fly"'],
  [
    ['start 1', '! server 1 leads'],
    'Line 11: this condition does not hold in the run: server 1 leads.',
  ],
  [['until server 9 leads'], 'Line 10: there is no server 9'],
  [['until it rains'], 'Line 10: unknown condition "it rains". The conditions are: somebody leads'],
  [['until somebody leads'], 'Line 10: this does not happen within 60 s: somebody leads.'],
  [['! age of server 1 is 3'], 'Line 10: unknown variable "age"'],
  [['work Alice'], 'Line 10: there is nothing to work on'],
  [['wait long'], 'Line 10: write how many milliseconds to wait'],
])('An error names the line that cannot be played: %j', (scene, message) => {
  const play = () => playScenes(script(scene));
  expect(play).toThrow(RunTextError);
  expect(play).toThrow(message);
});

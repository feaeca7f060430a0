/** The search finds the classic client bugs, passes their fixes, and explains and replays what it finds. */

import { describe, expect, test } from 'vitest';
import { readFilm } from '../../../../src/events/recording/film/film.ts';
import type { Program } from '../../../../src/extras/simulate/program.ts';
import type { Progress } from '../../../../src/extras/simulate/results.ts';
import { recordRun } from '../../../../src/extras/simulate/search.ts';
import { nodeHost } from '../../../../src/extras/simulate/node/simulateHost.ts';
import { codeAt, failureOf, passOf } from './helpers.ts';
import { counter, deposits, lock } from './programs.ts';

const oneRead: Program = ({ clients }) =>
  clients(1, ({ zk }) => Promise.allSettled([zk.exists('/')]));

describe('with the default options', () => {
  test('a counter that retries blindly counts twice after one lost reply', async () => {
    const { kind, message, schedule, account } = await failureOf(counter('blind'));
    expect([kind, message]).toEqual([
      'assertion',
      'Assertion failed: 30 increments, but the counter is 31',
    ]);
    expect(schedule.faults).toMatchObject([{ kind: 'lostReply', at: { method: 'setData' } }]);
    expect(codeAt(account[0]?.source)).toContain('zk.setData(');
    expect(codeAt(account.at(-1)?.source)).toContain('assert(count === 30');
  });

  test('a lock that creates its znode again deadlocks, and the account says why', async () => {
    const { kind, account } = await failureOf(lock('createAgain'));
    expect(kind).toBe('deadlock');
    expect(account.map(({ number, text }) => `${number}. ${text}`)).toMatchInlineSnapshot(`
      [
        "1. Carol creates \`/lock/n-0000000000\`.",
        "2. Carol's connection breaks before the reply arrives. The write is committed, but the call fails with \`ConnectionLoss\`.",
        "3. Bob creates \`/lock/n-0000000001\`.",
        "4. Carol tries again and creates \`/lock/n-0000000002\`.",
        "5. Carol waits for \`/lock/n-0000000001\`, which belongs to Bob.",
        "6. Alice waits for \`/lock/n-0000000002\`, which belongs to Carol.",
        "7. Bob waits for \`/lock/n-0000000000\`, which belongs to Carol.",
      ]
    `);
    expect(codeAt(account[0]?.source)).toContain('zk.create(');
    expect(codeAt(account.at(-1)?.source)).toContain('zk.exists(');
  });

  test('a lock that looks for its znode without a sync is caught by a lagging follower', async () => {
    const { kind, schedule, account } = await failureOf(lock('look'));
    expect(kind).toBe('deadlock');
    expect(schedule.faults.map((fault) => fault.kind)).toEqual(['lag', 'lostReply']);
    expect(account.map(({ text }) => text).join(' ')).toContain(
      '`getEphemerals /lock` and gets `[]`',
    );
  });

  test('storage without fencing accepts the late write of a paused holder', async () => {
    const { account } = await failureOf(deposits('unfenced'));
    expect(account.map(({ text }) => text)).toMatchInlineSnapshot(`
      [
        "Carol creates \`/lock/n-0000000000\`.",
        "Carol calls \`read(0)\` and gets \`0\`.",
        "Carol calls \`write(0, 1)\`.",
        "Carol is paused for 20 s before that call goes out.",
        "Carol's session expires, which deletes \`/lock/n-0000000000\`. Carol does not know yet.",
        "Bob calls \`read(1)\` and gets \`0\`.",
        "Bob calls \`write(1, 1)\`.",
        "Carol resumes, and the call \`write(0, 1)\` arrives late.",
        "Assertion failed: 11 deposits, but the balance is 1.",
      ]
    `);
  });

  test.each([
    ['counter', counter('checked')],
    ['lock', lock('syncAndLook')],
    ['fenced storage', deposits('fenced')],
  ])('the fixed %s survives every kind of fault', async (_, program) => {
    const { text, faults } = await passOf(program, {});
    expect(text).toMatch(/^No failure in 100 runs: /);
    expect(Object.entries(faults).filter(([, count]) => count === 0)).toEqual([]);
  });
});

test('it tries no faults, then every single fault, then schedules', async () => {
  const phases: Progress['phase'][] = [];
  const summary = await passOf(oneRead, {
    runs: 12,
    onProgress: ({ phase }) => phases.push(phase),
  });
  expect(phases).toEqual([
    'noFaults',
    ...Array(8).fill('singleFaults'),
    ...Array(3).fill('schedules'),
  ]);
  expect(summary.singleFaults).toEqual({ tried: 8, total: 8 });
});

test('it injects only the kinds of fault that the options name', async () => {
  const { faults } = await passOf(counter('blind'), { runs: 10, faults: ['lag'] });
  expect(Object.entries(faults).filter(([, count]) => count > 0)).toEqual([
    ['lag', expect.any(Number)],
  ]);
});

test('it shrinks a schedule to the faults that are needed', async () => {
  const needsTwoLosses: Program = ({ clients, assert }) =>
    clients(1, async ({ zk }) => {
      let lossCount = 0;
      for (let round = 0; round < 6; round++) await zk.exists('/').catch(() => lossCount++);
      assert(lossCount < 2);
    });
  const phases = new Set<string>();
  const { schedule } = await failureOf(needsTwoLosses, {
    faults: ['lostReply', 'lag'],
    onProgress: ({ phase }) => phases.add(phase),
  });
  expect(phases).toContain('shrinking');
  expect(schedule.faults).toMatchObject(Array(2).fill({ kind: 'lostReply', durationMs: 0 }));
});

test('the replay option repeats a failure exactly, and passes once the bug is fixed', async () => {
  const found = await failureOf(lock('createAgain'), { seed: 7 });
  const { replay } = found;
  expect(await failureOf(lock('createAgain'), { replay })).toEqual({ ...found, run: 1 });
  expect((await passOf(lock('syncAndLook'), { replay })).text).toMatch(/^No failure in 1 run/);
});

test('a replay whose fault never occurs is refused, not passed', async () => {
  await expect(passOf(oneRead, { replay: 'v1 seed 1; lostReply Alice create#1' })).rejects.toThrow(
    'no longer fits the program: the fault "lostReply Alice create#1" did not occur',
  );
});

test('a failure is plain data, and its recording shows the clients, the fault and the znodes', async () => {
  const failure = await failureOf(lock('createAgain'));
  expect(JSON.parse(JSON.stringify(failure))).toStrictEqual(structuredClone(failure));
  const { film, clients, waits, faults, znodes, endMs } = failure.recording;
  const { records, unreadCount } = readFilm(film);
  const notes = records.filter(({ event }) => event.type === 'note');
  expect(unreadCount).toBe(0);
  expect(notes.map(({ timeMs }) => timeMs)).toEqual(failure.account.map(({ timeMs }) => timeMs));
  expect(records.at(-1)?.timeMs).toBe(endMs);
  const client = faults[0]?.client;
  expect(faults).toMatchObject([{ label: 'Reply lost' }]);
  expect(clients.filter((each) => each.client === client).map(({ state }) => state)).toEqual([
    'connecting',
    'connected',
    'disconnected',
    'connected',
  ]);
  expect(waits.filter(({ error }) => error !== null)).toMatchObject([
    { client, label: 'create /lock/n-', error: 'ConnectionLoss' },
  ]);
  expect(waits.filter(({ toMs }) => toMs === null).map(({ kind }) => kind)).toEqual(
    Array(3).fill('watch'),
  );
  expect(znodes.filter(({ node }) => node?.owner === client)).toHaveLength(2);
});

test("in a lagging follower's film, each packet is received at the offset at which it was sent", async () => {
  const replay = 'v1 seed 1; lag Alice create#1 for 3000ms';
  const { recording } = await recordRun(lock('syncAndLook'), { replay }, nodeHost);
  const sent = new Set<string>();
  const unmatched: string[] = [];
  for (const { sid, event } of readFilm(recording.film).records) {
    if (event.topic !== 'packet') continue;
    const way = event.type === 'sent' ? `${sid}>${event.peer}` : `${event.peer}>${sid}`;
    const key = `${way} ${event.offsetBytes} ${event.packetType}`;
    if (event.type === 'sent') sent.add(key);
    else if (!sent.has(key) && Number(event.peer) > 0) unmatched.push(key);
  }
  expect(recording.faults).toMatchObject([{ kind: 'lag' }]);
  expect(unmatched).toEqual([]);
});

test('recordRun records a run that passes, with a limited amount of output', async () => {
  const { failure, recording } = await recordRun(
    ({ clients }) =>
      clients(1, ({ log }) => {
        for (let line = 0; line < 5_000; line++) log('line', { line }, [1n]);
      }),
    {},
    nodeHost,
  );
  expect(failure).toBeNull();
  expect(recording.output[0]).toMatchObject({ client: 'Alice', text: 'line { line: 0 } [1]' });
  expect(recording.output).toHaveLength(1_000);
  expect(recording.output.at(-1)?.text).toContain('Too much output');
});

test('a signal cancels the search after the current run', async () => {
  const controller = new AbortController();
  let runCount = 0;
  const onProgress = ({ run }: Progress): void => {
    runCount = run;
    if (run === 3) controller.abort(new Error('enough'));
  };
  await expect(passOf(oneRead, { signal: controller.signal, onProgress })).rejects.toThrow(
    'enough',
  );
  expect(runCount).toBe(3);
});

test.each([
  [1000, 'the options of simulate must be an object'],
  [{ run: 5 }, 'simulate has no option "run"; try runs'],
  [{ runs: 0 }, 'runs must be a whole number from 1'],
  [{ seed: '1' }, "seed must be a whole number from 0 to 4294967295, not '1'"],
  [{ servers: 2 }, 'servers must be one of 3, 5, 7'],
  [{ faults: ['crash'] }, 'faults must be a list of some of lostReply'],
  [{ signal: {} }, 'signal must be an AbortSignal'],
  [{ replay: 5 }, 'replay must be a string'],
  [{ replay: 'v1 seed 1; lostRep' }, 'replay cannot be read at "lostRep"'],
  [{ replay: 'v2 seed 1' }, 'another version of Tabkeeper'],
])('the options %j are refused', async (options, message) => {
  await expect(passOf(oneRead, options as never)).rejects.toThrow(message);
});

test('the account does not call a multi committed if it was rolled back', async () => {
  const { account } = await failureOf(
    ({ clients, Op }) => clients(1, ({ zk }) => zk.multi([Op.create('/a'), Op.delete('/missing')])),
    { replay: 'v1 seed 1; lostReply Alice multi#1' },
  );
  expect(account.slice(0, 2).map(({ text }) => text)).toEqual([
    'Alice calls `multi: create /a, delete /missing`.',
    "Alice's connection breaks before the reply arrives. The call fails with `ConnectionLoss`.",
  ]);
});

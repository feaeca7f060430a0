/**
 * Tests that fail on purpose, and what each runner must make of them. `test/installed/failures.mjs` checks that.
 *
 * - `run` gets the runner's tools. `open(path)` starts an ensemble, and creates that znode with a named client.
 * - `errors` has a pattern for the errors of each test with that title, and `not` one that none may match.
 * - `recordings` has each report and recording: a pattern for its own errors, and all znodes that it shows as created.
 */

import assert from 'node:assert/strict';
import { connect } from 'tabkeeper/client';

const IN_NODE = ['vitest', 'node:test'];
const never = () => new Promise(() => {});

function fail(message) {
  throw new Error(message);
}

/** Resolves once the watcher has run. */
async function assertInWatcher(zk, path) {
  await zk.getData(path, ({ type }) => assert.equal(type, 'a deletion', `the watcher of ${path}`));
  await zk.setData(path, '');
}

export const CASES = [
  {
    title: 'passes',
    run: ({ open }) => open('/passed'),
    errors: [/^$/],
    recordings: [],
  },
  {
    title: 'goes on after a soft assertion',
    runners: ['playwright', 'vitest'],
    async run({ open, expect }) {
      const { zk } = await open('/before-soft');
      expect.soft('a soft value').toBe('another');
      await zk.create('/after-soft');
      await zk.create('/last');
    },
    errors: [/a soft value/],
    recordings: [[/toBe|a soft value/, '/before-soft', '/after-soft', '/last']],
  },
  ...['early', 'late'].map((fixture) => ({
    title: `fails in a fixture that starts ${fixture}`,
    async run({ open, atTeardown }) {
      const check = () => fail(`the ${fixture} check`);
      if (fixture === 'early') atTeardown.early(check);
      await open(`/${fixture}`);
      if (fixture === 'late') atTeardown.late(check);
    },
    errors: [new RegExp(`the ${fixture} check`)],
    recordings: [[new RegExp(`the ${fixture} check`), `/${fixture}`]],
  })),
  {
    title: 'fails in a fixture after its shared room was reset',
    runners: ['playwright'],
    async run({ open, atTeardown }) {
      atTeardown.early(() => fail('the shared check'));
      await open('/shared', { shared: true });
    },
    errors: [/the shared check[^]*what-happened\.txt/],
    recordings: [[/the shared check/, '/shared']],
  },
  {
    title: 'forgets an await',
    runners: ['playwright'],
    async run({ open, expect }) {
      void expect((await open('/unawaited')).ensemble).toHaveZnode('/never');
    },
    errors: [/Expected: \/never[^]*Is an await missing\?/],
    recordings: [[/toHaveZnode\("\/never"\) failed/, '/unawaited']],
  },
  {
    title: 'times out in a matcher',
    runners: ['playwright'],
    async run({ open, expect, timeOutIn }) {
      const { ensemble } = await open('/awaited');
      timeOutIn(3_000);
      await expect(ensemble).toHaveZnode('/never', { timeout: 0 });
    },
    errors: [/timeout[^]*Expected: \/never\nReceived: no znode on server 1/],
    not: /await missing/,
    recordings: [[/timeout/, '/awaited']],
  },
  {
    title: 'is interrupted in a matcher',
    runners: ['playwright'],
    async run({ open, expect }) {
      const { ensemble, zk } = await open('/interrupted');
      void assertInWatcher(zk, '/interrupted');
      await expect(ensemble).toHaveZnode('/never', { timeout: 0 });
    },
    errors: [/the watcher of \/interrupted[^]*Expected: \/never/],
    not: /await missing/,
    recordings: [[/the watcher of \/interrupted/, '/interrupted']],
  },
  {
    title: 'asserts in a watcher',
    async run({ open }) {
      await assertInWatcher((await open('/watched')).zk, '/watched');
    },
    errors: [/the watcher of \/watched/],
    recordings: [[/the watcher of \/watched/, '/watched']],
  },
  {
    title: 'waits for a watcher that asserts',
    timeoutMs: { vitest: 5_000 },
    async run({ open }) {
      await assertInWatcher((await open('/waited')).zk, '/waited');
      await never();
    },
    errors: [/the watcher of \/waited/],
    recordings: [[/the watcher of \/waited/, '/waited']],
  },
  {
    title: 'asserts in a watcher of a client that a hook has made',
    runners: IN_NODE,
    before: ({ open }) => open('/hooked'),
    run: ({ prepared }) => assertInWatcher(prepared.zk, '/hooked'),
    errors: [/the watcher of \/hooked/],
    recordings: [[/the watcher of \/hooked/, '/hooked']],
  },
  {
    title: 'asserts in onEvent',
    runners: IN_NODE,
    async run({ open }) {
      let isArmed = false;
      const onEvent = ({ event }) => isArmed && event.type === 'opened' && fail('in onEvent');
      const { ensemble } = await open('/listened', { topics: ['session'], onEvent });
      isArmed = true;
      await ensemble.connect();
    },
    errors: [/in onEvent/],
    recordings: [[/in onEvent/, '/listened']],
  },
  {
    title: 'shares its title',
    copies: ['lock', 'queue'],
    /** A file with the same name in another folder has only this case. */
    isInTwinFile: true,
    async run({ open, copy }) {
      await open(`/${copy}`);
      fail(`the ${copy} is broken`);
    },
    errors: ['lock', 'queue', 'twin'].map((copy) => new RegExp(`the ${copy} is broken`)),
    recordings: ['lock', 'queue', 'twin'].map((copy) => [
      new RegExp(`^(Error: )?the ${copy} is broken$`),
      `/${copy}`,
    ]),
  },
  {
    title: 'fails differently when it is retried',
    runners: ['playwright', 'vitest'],
    retries: 1,
    async run({ open, attempt }) {
      await open(`/attempt-${attempt}`);
      fail(`attempt ${attempt}`);
    },
    errors: [/attempt 0[^]*attempt 1/],
    recordings: [0, 1].map((at) => [new RegExp(`^(Error: )?attempt ${at}$`), `/attempt-${at}`]),
  },
  {
    title: 'compares two values',
    async run({ open, expect }) {
      await open('/compared');
      if (expect === undefined) assert.equal('new', 'paid', 'the state');
      else expect('new').toBe('paid');
    },
    errors: [/toBe|to be|the state/],
    recordings: [[/^(?=[^]*paid)[^]*new/, '/compared']],
  },
  {
    title: 'has two ensembles',
    async run({ open }) {
      await open('/east');
      await open('/west');
      fail('both are broken');
    },
    errors: [/both are broken/],
    recordings: ['/east', '/west'].map((path) => [/both are broken/, path]),
  },
];

/** The tests of a runner's file. */
export function listTests(runner, fileUrl) {
  const isTwin = fileUrl.includes('/twin/');
  return CASES.filter(({ runners = [runner] }) => runners.includes(runner)).flatMap((each) => {
    if (isTwin) return each.isInTwinFile ? { ...each, copy: 'twin', group: 'lock' } : [];
    return (each.copies ?? [each.title]).map((copy) => ({ ...each, copy, group: copy }));
  });
}

/** `atEnd` registers a cleanup. */
export async function createIn(ensemble, path, atEnd) {
  const zk = await connect(await ensemble.connectStringFor('app'), { sessionTimeoutMs: 30_000 });
  atEnd(() => zk.close());
  await zk.create(path);
  return { ensemble, zk };
}

/** The transaction log view, fed with the seats of a room. */

import { expect, test } from 'vitest';
import { page } from 'vitest/browser';
import type { ProbeRecord, SeatView } from '../../src/core/ports/probe.ts';
import { epoch, makeZxid, sessionId, sid } from '../../src/core/wire/ids.ts';
import { OpCode } from '../../src/core/wire/opCodes.ts';
import type { Member } from '../../src/room/membership/admin.ts';
import { nameDemoWrite } from '../../src/ui/panels/demo/writeNames.ts';
import TransactionLogs from '../../src/ui/views/logs/TransactionLogs.svelte';
import { snapshotOf } from '../unit/ui/snapshot/snapshotOf.ts';
import { FakeStage } from './harness/fakeStage.ts';
import { fakeTimeouts } from './harness/fakeTimeouts.ts';
import { show } from './harness/shown.svelte.ts';

const nth = (counter: number) => makeZxid(epoch(1), BigInt(counter));

function seatAt(
  timeMs: number,
  server: number,
  logged: number,
  rest: Partial<SeatView> = {},
): ProbeRecord {
  const seat: SeatView = {
    kind: server <= 3 ? 'participant' : 'observer',
    disk: 'here',
    presence: 'here',
    state: 'FOLLOWING',
    serving: true,
    zxid: nth(logged),
    loggedZxid: nth(logged),
    epoch: epoch(1),
    ...rest,
  };
  const event = { topic: 'room', type: 'seat', peer: sid(server), seat } as const;
  return { sid: sid(1), timeMs, wallTimeMs: timeMs, sequence: 0, event };
}

const select = (selector: string): readonly HTMLElement[] => [
  ...document.querySelectorAll<HTMLElement>(selector),
];
const statesOf = (server: number) =>
  select(`[data-sid="${server}"] [data-testid=log-cell]`).map(({ dataset }) => dataset['state']);

async function showLogs(width = '50rem', props: { isDense?: boolean; needsZxids?: boolean } = {}) {
  const fake = await FakeStage.listening();
  const { host } = show(TransactionLogs, { cluster: fake.cluster, ...props });
  host.style.width = width;
  return { fake, host };
}

test('the logs show who lags and what is uncommitted, now and in the past, at a steady height', async () => {
  const { fake, host } = await showLogs();
  await fake.addEvents([1, 2, 3].map((server) => seatAt(1, server, 1)));
  await expect.element(page.getByRole('table')).toBeVisible();
  const firstHeight = host.offsetHeight;
  await fake.addEvents([seatAt(9, 1, 3, { zxid: nth(2) }), seatAt(9, 2, 2)]);
  await expect.poll(() => statesOf(1)).toEqual(['committed', 'committed', 'logged']);
  expect(statesOf(3)).toEqual(['committed']);
  expect(select('[data-sid="1"] .flash')).toHaveLength(2);
  expect(host.offsetHeight).toBe(firstHeight);

  fake.cluster.playhead.show(5);
  await expect.poll(() => statesOf(1)).toEqual(['committed']);
});

test('each row ends with its last zxid, which is marked if it is only the last known one', async () => {
  const { fake, host } = await showLogs('23.4375rem');
  const readEnds = () =>
    select('[data-testid=last-zxid]').map(({ textContent, title }) => `${textContent} ${title}`);
  await fake.addEvents([seatAt(1, 1, 9, { zxid: nth(8) }), seatAt(1, 2, 8), seatAt(1, 3, 7)]);
  await fake.addEvents([seatAt(2, 3, 7, { presence: 'closed', state: null, serving: false })]);
  await expect
    .poll(readEnds)
    .toEqual([
      expect.stringMatching(/^0x100000009 Last zxid/),
      expect.stringMatching(/^0x100000008 Last zxid/),
      expect.stringMatching(/^0x100000007.* Last known zxid/),
    ]);
  for (const end of select('[data-testid=last-zxid]'))
    expect(end.getBoundingClientRect().right).toBeLessThan(host.getBoundingClientRect().right);
});

test('the live view explains a dashed cell that stays, until its write is committed', async () => {
  fakeTimeouts();
  const { fake, host } = await showLogs();
  await fake.addEvents([seatAt(1, 1, 2, { zxid: nth(1) }), seatAt(1, 2, 1), seatAt(1, 3, 1)]);
  await expect.poll(() => statesOf(1)).toEqual(['committed', 'logged']);
  expect(host.textContent).not.toContain('not committed yet');
  await expect.element(page.getByText('on disk, not committed yet')).toBeVisible();
  await fake.addEvents([1, 2, 3].map((server) => seatAt(9, server, 2)));
  await expect.poll(() => host.textContent).not.toContain('not committed yet');
});

test.each([
  [['/background-worker-eu-01', '/background-worker-us-01', '/background-worker-us-02']],
  [['/service-payments-eu-west-0000000112', '/service-payments-us-east-0000000112']],
  [['/app-configuration-a1.json', '/app-configuration-a2.json', '/app-configuration-b1.json']],
])('the cells of %j have different texts', async (paths) => {
  const { fake } = await showLogs();
  await fake.addEvents([
    ...[1, 2, 3].map((server) => seatAt(1, server, paths.length)),
    ...paths.map((path, index): ProbeRecord => ({
      ...seatAt(2 + index, 1, 1),
      event: {
        topic: 'txn',
        type: 'applied',
        zxid: nth(index + 1),
        sessionId: sessionId(1n),
        txnType: OpCode.create,
        path,
      },
    })),
  ]);
  const texts = () =>
    select('[data-sid="1"] [data-testid=log-cell]').map(({ textContent }) => textContent.trim());
  await expect.poll(texts).toEqual(paths.map(() => expect.stringMatching(/^create .*…/)));
  expect([...new Set(texts())]).toEqual(texts());
});

test('sessions are hidden until they are unfolded, unless their end deletes a znode', async () => {
  const { fake, host } = await showLogs();
  const txns = [
    [OpCode.createSession, null],
    [OpCode.createSession, null],
    [OpCode.create, '/lock'],
    [OpCode.closeSession, null],
    [OpCode.closeSession, '/lock'],
  ] as const;
  await fake.addEvents([
    ...[1, 2, 3].map((server) => seatAt(1, server, txns.length)),
    ...txns.map(([txnType, path], index): ProbeRecord => ({
      ...seatAt(2 + index, 1, 1),
      event: {
        topic: 'txn',
        type: 'applied',
        zxid: nth(index + 1),
        sessionId: sessionId(1n),
        txnType,
        path,
      },
    })),
  ]);
  const texts = () =>
    select('[data-sid="1"] [data-testid=log-cell]').map(({ textContent }) => textContent.trim());
  // An `applied` event names only the first of a session's znodes.
  await expect.poll(texts).toEqual(['create /lock', 'delete /lock +?']);
  expect(host.textContent).toMatch(/Epoch 1.*0x100000003/s);
  host.querySelector<HTMLElement>('header button')?.click();
  await expect
    .poll(() => texts().slice(0, 3))
    .toEqual(['new session', 'new session', 'create /lock']);
});

test('the logs stay empty until the first write, unless sessions are asked for', async () => {
  const { fake } = await showLogs();
  const apply = (counter: number, txnType: number, path: string | null) =>
    fake.addEvents([
      ...[1, 2, 3].map((server) => seatAt(2 * counter, server, counter)),
      {
        ...seatAt(2 * counter + 1, 1, 1),
        event: {
          topic: 'txn',
          type: 'applied',
          zxid: nth(counter),
          sessionId: sessionId(1n),
          txnType,
          path,
        },
      },
    ]);
  const cell = page.getByTestId('log-cell').first();
  await apply(1, OpCode.createSession, null);
  await expect.element(page.getByText('No writes yet')).toBeVisible();
  await expect.element(cell).not.toBeInTheDocument();
  const unfold = page.getByRole('button', { name: 'Unfold sessions' });
  await expect.element(unfold).not.toBeInTheDocument();
  await apply(2, OpCode.create, '/a');
  await expect.element(cell).toBeVisible();
  await unfold.click();
  await expect.element(page.getByText('new session').first()).toBeVisible();
  await page.getByRole('button', { name: 'Fold sessions' }).click();
  await expect.element(page.getByText('new session').first()).not.toBeInTheDocument();
});

test('a program’s writes get its names, its minor ones are folded, and each cell’s name has its write', async () => {
  const { fake } = await showLogs();
  const paths = ['/demo/step', '/demo/workers/Carol', '/demo/colour', '/x'];
  fake.cluster.nameWrite = (label) => nameDemoWrite(label, new Map());
  await fake.addEvents([
    ...[1, 2, 3].map((server) => seatAt(1, server, paths.length)),
    ...paths.map((path, index): ProbeRecord => ({
      ...seatAt(2 + index, 1, 1),
      event: {
        topic: 'txn',
        type: 'applied',
        zxid: nth(index + 1),
        sessionId: sessionId(1n),
        txnType: OpCode.setData,
        path,
      },
    })),
  ]);
  const cells = () => select('[data-sid="1"] [data-testid=log-cell]');
  await expect
    .poll(() => cells().map(({ textContent }) => textContent.trim()))
    .toEqual(['new colour', 'set /x']);
  expect(cells().at(-1)).toHaveAccessibleName('0x100000004: set /x (committed)');
  // Released programs find the button "Delete" by a part of its name.
  expect(page.getByRole('button', { name: 'set' }).elements()).toEqual([]);
});

test('a long log fits a phone, and keeps a highlighted transaction in view', async () => {
  const { fake, host } = await showLogs('390px');
  await fake.addEvents([1, 2, 3].map((server) => seatAt(1, server, 2_402)));
  await expect.poll(() => host.textContent).toMatch(/… 2,40\d more/);
  host.style.width = '50rem';
  fake.cluster.highlight = { zxids: [nth(7)] };
  await expect.poll(() => select('.highlight[data-zxid="0x100000007"]')).toHaveLength(3);
  host.style.width = '390px';
  await expect
    .poll(() => Math.max(...select('td').map((cell) => cell.getBoundingClientRect().right)))
    .toBeLessThanOrEqual(390);
});

test('many observers share the row of the one that is furthest behind', async () => {
  const { fake } = await showLogs();
  await fake.addEvents([1, 2, 3, 4, 5, 6, 7].map((id) => seatAt(1, id, id === 6 ? 2 : 4)));
  await expect.poll(() => select('[data-testid=log-row]')).toHaveLength(4);
  await expect
    .poll(() => select('[data-testid=log-row]:last-child [data-testid=log-cell]'))
    .toHaveLength(2);
});

test('many new transactions reuse the cells, and a single one gets a new cell that flashes', async () => {
  const { fake } = await showLogs();
  const lastCell = () => select('[data-sid="1"] [data-testid=log-cell]').at(-1);
  async function growTo(count: number): Promise<HTMLElement | undefined> {
    await fake.addEvents([1, 2, 3].map((server) => seatAt(count, server, count)));
    await expect.poll(() => lastCell()?.dataset['zxid']).toBe(`0x${nth(count).toString(16)}`);
    return lastCell();
  }
  const first = await growTo(100);
  expect(await growTo(200)).toBe(first);
  const flashing = await growTo(201);
  const next = await growTo(202);
  expect(next).not.toBe(flashing);
  expect(select('[data-sid="1"] .flash')).toEqual([next]);
});

const CLOSED = { presence: 'closed', state: null, serving: false } as const;
const textsOf = (selector: string) =>
  select(selector).map(({ textContent }) => textContent.replace(/\s+/g, ' ').trim());

test('dense logs name each epoch, also a current one without writes, and star the leader', async () => {
  const { fake, host } = await showLogs('50rem', { isDense: true });
  await fake.addEvents([
    seatAt(1, 1, 30),
    seatAt(1, 2, 30),
    seatAt(1, 3, 30, { state: 'LEADING' }),
  ]);
  await expect.poll(() => textsOf('[data-testid=log-cell]')[0]).toBe('…');
  expect(textsOf('thead th')).toEqual(['Epoch 1 led by server 3', 'last zxid']);
  const findEnd = () => select('[data-testid=last-zxid]')[0]?.getBoundingClientRect().left;
  const before = [findEnd(), host.offsetHeight];
  await fake.addEvents([
    seatAt(2, 1, 30, { epoch: epoch(2) }),
    seatAt(2, 2, 30, { epoch: epoch(2), state: 'LEADING' }),
    seatAt(2, 3, 30, CLOSED),
  ]);
  await expect
    .poll(() => textsOf('[data-testid=log-epoch]')[1])
    .toMatch(/^Epoch 2 (led by server |S)2$/);
  expect(textsOf('tbody th:has([aria-label=Leader])')).toEqual(['Server 2']);
  expect([findEnd(), host.offsetHeight]).toEqual(before);
});

test('a lesson’s dense logs keep their zxids', async () => {
  const { fake } = await showLogs('50rem', { isDense: true, needsZxids: true });
  await fake.addEvents([1, 2, 3].map((server) => seatAt(1, server, 1)));
  await expect.poll(() => textsOf('thead th')).toEqual(['zxid', '0x100000001', 'last zxid']);
});

test('a row says missing only for a committed write that an absent server is known to lack', async () => {
  const { fake } = await showLogs();
  const outline = { ranges: [], recentTxns: [], connections: [], connectionsAtMs: 0 };
  await fake.addEvents([
    seatAt(1, 1, 4, { state: 'LEADING', zxid: nth(3), outline }),
    seatAt(1, 2, 3),
    seatAt(1, 3, 1),
  ]);
  const readRow = () => textsOf('[data-sid="3"] td').slice(0, 4);
  await expect.poll(readRow).toEqual(['transaction', '', '', '']);
  await fake.addEvents([seatAt(2, 3, 1, CLOSED)]);
  await expect.poll(readRow).toEqual(['transaction', '?', '?', '?']);
  await fake.addEvents([
    seatAt(3, 3, 1, { ...CLOSED, logEnd: { hasUpTo: nth(1), lacksAfter: nth(2) } }),
  ]);
  await expect.poll(readRow).toEqual(['transaction', '?', 'missing', '']);
});

/** Server 1 leads, and each server has this many transactions. */
const report = (...counts: readonly number[]) =>
  counts.map((count, index): Member => ({
    sid: sid(index + 1),
    kind: 'participant',
    isSelf: index === 0,
    disk: 'here',
    presence: 'here',
    state: index === 0 ? 'LEADING' : 'FOLLOWING',
    serving: true,
    zxid: nth(count),
    loggedZxid: nth(count),
    epoch: epoch(1),
    clientCount: 0,
    link: null,
  }));

test('a live room draws no commit on one server alone', async () => {
  const { fake } = await showLogs();
  fake.cluster.followRoom({ snapshot: snapshotOf(report(2, 1, 1)), update: () => undefined });
  await expect.poll(() => statesOf(1)).toEqual(['committed', 'logged']);
});

test('a live room draws no follower ahead of its leader', async () => {
  const { fake } = await showLogs();
  fake.cluster.followRoom({ snapshot: snapshotOf(report(1, 2, 1)), update: () => undefined });
  await expect.poll(() => statesOf(2)).toEqual(['committed']);
});

test('the logs claim no lack of transactions while the past or the disk is loading', async () => {
  const { fake } = await showLogs();
  const logs = page.getByTestId('logs');
  const follow = (options: Parameters<typeof snapshotOf>[1]) =>
    fake.cluster.followRoom({
      snapshot: snapshotOf(report(0, 0, 0), options),
      update: () => undefined,
    });
  follow({ loadingUntilMs: 0 });
  await expect.element(logs).toMatchTextContent('Loading earlier events…');
  follow({ status: { isLoading: true } });
  await expect.element(logs).not.toMatchTextContent(/Loading|yet/);
  follow({});
  await expect.element(logs).toMatchTextContent('No transactions yet');
});

test('a failed write has a cross, and not its epoch’s colour', async () => {
  const { fake } = await showLogs();
  const event = {
    topic: 'txn',
    type: 'applied',
    zxid: nth(1),
    sessionId: sessionId(1n),
    txnType: OpCode.error,
    path: null,
  } as const;
  await fake.addEvents([seatAt(1, 1, 2), { ...seatAt(2, 1, 1), event }]);
  await expect.poll(() => statesOf(1)).toEqual(['committed', 'committed']);
  const cells = select('[data-sid="1"] [data-testid=log-cell]');
  expect(cells.map((cell) => getComputedStyle(cell, '::before').content)).toEqual(['"×"', 'none']);
  expect(new Set(cells.map((cell) => getComputedStyle(cell).backgroundColor)).size).toBe(2);
});

test.each(['50rem', '23rem'])(
  'in %s, only the current epoch has a bracket without writes, and the columns stay aligned',
  async (width) => {
    const { fake, host } = await showLogs(width);
    const established = (number: number): ProbeRecord => ({
      sid: sid(1),
      timeMs: number,
      wallTimeMs: number,
      sequence: number,
      event: {
        topic: 'zab',
        type: 'established',
        epoch: epoch(number),
        supporters: [sid(1), sid(2)],
      } as never,
    });
    await fake.addEvents([
      ...[1, 2, 3].map((server) => seatAt(0, server, 2)),
      ...[1, 2, 4].map(established),
      ...[1, 2, 3].map((server) =>
        seatAt(5, server, 2, { epoch: epoch(4), ...(server === 1 && { state: 'LEADING' }) }),
      ),
    ]);
    await expect.poll(() => textsOf('[data-testid=log-epoch] b')).toEqual(['Epoch 1', 'Epoch 4']);
    const ends = select('tr').map((row) => row.lastElementChild?.getBoundingClientRect().left);
    expect(new Set(ends).size).toBe(1);
    expect(select('table')[0]?.offsetWidth).toBeLessThan(host.offsetWidth);
  },
);

const applied = (counter: number, txnType: number, path: string | null): ProbeRecord => ({
  ...seatAt(1 + counter, 1, 1),
  event: {
    topic: 'txn',
    type: 'applied',
    zxid: nth(counter),
    sessionId: sessionId(1n),
    txnType,
    path,
  },
});
const rowOf = (server: number) => textsOf(`[data-sid="${server}"] [data-testid=log-cell]`);

test('rows that differ only by sessions get one cell for those, unless a report is merely late', async () => {
  const { fake } = await showLogs('50rem', { isDense: true });
  await fake.addEvents([
    seatAt(1, 1, 6, { state: 'LEADING' }),
    seatAt(1, 2, 6),
    seatAt(1, 3, 1),
    applied(1, OpCode.create, '/a'),
    ...[2, 3, 4, 5, 6].map((counter) => applied(counter, OpCode.createSession, null)),
  ]);
  await expect
    .poll(() => textsOf('[data-testid=last-zxid]'))
    .toEqual(['0x100000006', '0x100000006', '0x100000001']);
  expect([1, 3].map(rowOf)).toEqual([['create /a'], ['create /a']]);
  await fake.addEvents([seatAt(20, 3, 1, { state: 'LOOKING', serving: false })]);
  await expect.poll(() => [1, 3].map(rowOf)).toEqual([['create /a', '5 sessions'], ['create /a']]);
  await fake.addEvents([seatAt(30, 3, 6)]);
  await expect.poll(() => [1, 3].map(rowOf)).toEqual([['create /a'], ['create /a']]);
});

test('a cell is as wide as its label, up to a limit, and keeps its width', async () => {
  const { fake } = await showLogs('50rem', { isDense: true });
  const readWidths = () =>
    select('[data-sid="1"] [data-testid=log-cell]').map((cell) => cell.offsetWidth);
  await fake.addEvents([
    ...[1, 2, 3].map((server) => seatAt(1, server, 1)),
    applied(1, OpCode.create, '/controller'),
  ]);
  await expect.poll(() => rowOf(1)).toEqual(['create /controller']);
  const [first = 0] = readWidths();
  await fake.addEvents([
    ...[1, 2, 3].map((server) => seatAt(2, server, 3)),
    applied(2, OpCode.create, '/a'),
    applied(3, OpCode.create, '/a-name-that-is-much-too-long-for-any-cell'),
  ]);
  await expect
    .poll(() => rowOf(1))
    .toEqual([
      'create /controller',
      'create /a',
      expect.stringMatching(/^create \/a-name-that.*…ll$/),
    ]);
  const [kept, short = 0, long = 0] = readWidths();
  expect([kept, short < first, long > first]).toEqual([first, true, true]);
  for (const cell of select('[data-testid=log-cell]'))
    expect(cell.scrollWidth).toBe(cell.clientWidth);
});

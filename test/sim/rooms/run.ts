/** One seed of the room simulation: people come and go at random, and then everybody comes back. */

import { SimRandom } from '../../../src/platform/sim/simRandom.ts';
import { followAdvice } from './advice.ts';
import type { SimBrowser } from './browser.ts';
import { disturbNetwork } from './links.ts';
import { hasMajority, type HistoryFacts, SimRoom } from './room.ts';
import type { SimTab } from './tab.ts';

export { runCommands } from './commands.ts';
export { runLinks } from './links.ts';
export { ROOM_MUTANTS } from './mutants.ts';

const STEP_COUNT = 20;
const RECOVERY_MS = 90_000;

/** Returns what it did, or null if it is not possible now. */
type Action = (room: SimRoom, browser: SimBrowser) => string | null;

const onTab =
  (
    verb: string,
    act: (tab: SimTab, room: SimRoom) => unknown,
    fits = (_tab: SimTab) => true,
  ): Action =>
  (room) => {
    const tabs = room.tabs.filter((tab) => tab.clock.running && fits(tab));
    if (tabs.length === 0) return null;
    const tab = room.random.pick(tabs);
    const text = `${verb} ${String(tab)}`;
    act(tab, room);
    return text;
  };

const onBrowser =
  (verb: string, act: (browser: SimBrowser, room: SimRoom) => unknown): Action =>
  (room, browser) => {
    act(browser, room);
    return `${verb} ${browser.name}`;
  };

const open =
  (changesOf: (room: SimRoom) => Parameters<SimRoom['open']>[1]): Action =>
  (room, browser) => {
    if (room.tabs.length > room.link.servers + 1) return null;
    const changes = changesOf(room);
    room.open(browser, changes);
    return `open ${browser.name} ${JSON.stringify(changes)}`;
  };

function reconfigure(leader: SimTab, room: SimRoom): void {
  const { roster } = leader.session;
  const { sid } = room.random.pick(roster.occupiedSeats());
  const leaving = room.random.chance(0.6) ? room.random.pick(roster.voters.sids) : null;
  const voters = [...new Set([...roster.voters.sids.filter((one) => one !== leaving), sid])];
  void leader.reconfigure(voters);
}

const ACTIONS: readonly (readonly [weight: number, Action])[] = [
  [30, open(() => ({}))],
  [9, open(({ random, link }) => ({ sid: random.integer(1, link.servers + 1) }))],
  [2, open(() => ({ observer: true }))],
  [2, open(() => ({ observer: true, secret: null }))],
  [10, onTab('close', (tab) => tab.close())],
  [3, onTab('crash', (tab) => tab.crash())],
  [3, onTab('reload', (tab) => tab.reload())],
  [1, onTab('wipe', (tab) => tab.wipe())],
  [6, onTab('reconfigure at', reconfigure, ({ isLeader }) => isLeader)],
  [
    3,
    onTab(
      'join the other copy from',
      (tab, room) => room.joinOther(tab),
      ({ seat, session }) => seat !== null && session.seating.histories.other !== null,
    ),
  ],
  [5, onBrowser('quit', ({ tabs }) => tabs.forEach((tab) => tab.close()))],
  [
    3,
    onBrowser('everyone leaves after', (_browser, { tabs }) =>
      tabs.slice().forEach((tab) => tab.close()),
    ),
  ],
  [1, onBrowser('clear the data of', (browser) => browser.clearData())],
  [2, onBrowser('suspend', ({ tabs }) => tabs.forEach(({ clock }) => clock.freeze()))],
  [
    2,
    onBrowser('no signalling for', (browser, { network }) =>
      network.setConnection(browser, 'noSignalling'),
    ),
  ],
  [2, onBrowser('disconnect', (browser, { network }) => network.setConnection(browser, 'offline'))],
  [
    8,
    (room, browser) =>
      browser.connection === 'online' && browser.tabs.every(({ clock }) => clock.running)
        ? null
        : onBrowser('resume', () => room.wake(browser))(room, browser),
  ],
  [
    2,
    (room) => {
      // Older builds could not keep two histories, or two disks of a seat, apart.
      const ids = new Set(room.browsers.flatMap(({ record }) => record.history?.id ?? []));
      if (room.histories.size !== 1 || ids.size !== 1 || room.requestedSids.size > 0) return null;
      if (room.observerSeatCount !== null) return null;
      room.storeAsOlderBuild();
      return 'upgrade from an older build';
    },
  ],
];
const WEIGHTED = ACTIONS.flatMap(([weight, action]) => Array<Action>(weight).fill(action));

/** An observer leaves, and somebody new arrives. */
const visit: Action = (room) => {
  room.tabs.find(({ sid }) => sid !== null && sid > room.link.servers)?.close();
  const browser = room.addBrowser();
  return open(({ random }) => ({ observer: random.chance(0.5) }))(room, browser);
};
const WITH_VISITORS = [...WEIGHTED, ...Array<Action>(50).fill(visit)];

export interface RoomRun {
  readonly violations: readonly string[];
  readonly steps: readonly string[];
  readonly acknowledgedCount: number;
  /** The histories that had to serve again at the end. */
  readonly recoveredCount: number;
}

/** `hasFallbacks: false` repeats a seed that was found with only WebRTC, and without gaps or restarts. */
export async function runRoom(seed: number, { hasFallbacks = true } = {}): Promise<RoomRun> {
  const plan = new SimRandom(seed, 'plan');
  const room = new SimRoom(
    seed,
    plan.pick([1, 3, 3, 3, 3, 3, 5]),
    plan.pick(['opened', 'opened', 'plain', 'handMade']),
  );
  for (let count = plan.integer(2, 4); count > 0; count--)
    room.addBrowser().hasLocks = plan.chance(0.75);
  room.network.hasFallbacks = hasFallbacks;
  // A source of its own, so that the network's troubles come on top of what people do.
  const troubles = new SimRandom(seed, 'network');
  for (const browser of room.browsers) browser.blocksWebRtc = hasFallbacks && troubles.chance(0.2);
  if (seed % 4 === 1) room.observerSeatCount = 2;
  const steps: string[] = [];
  while (steps.length < STEP_COUNT && room.violations.length === 0) {
    const action =
      steps.length < 2
        ? open(() => ({}))
        : plan.pick(room.observerSeatCount === null ? WEIGHTED : WITH_VISITORS);
    const text = action(room, plan.pick(room.browsers));
    if (text === null) continue;
    const trouble =
      hasFallbacks && troubles.chance(0.1) ? `, and ${disturbNetwork(room, troubles)}` : '';
    steps.push(`${(room.time.nowMs / 1000).toFixed(2)} s: ${text}${trouble}`);
    await room.run(plan.between(0, plan.pick([50, 500, 2_000, 2_000, 6_000])));
    const serving = room.tabs.filter(({ isServing }) => isServing);
    if (serving.length > 0) void room.write(plan.pick(serving));
    await room.run(plan.pick([10, 80, 80]));
    for (const tab of room.tabs) room.checkServed(tab);
  }
  // The user who follows the advice can do nothing about a restart, and waits for its end.
  const restartMs = room.network.restartedAtMs - room.time.nowMs;
  if (seed % 3 === 0 && restartMs > 0) await room.run(restartMs);
  const stuck = room.tabs.filter(
    ({ clock, isServing, isViewer }) => clock.running && !isServing && !isViewer,
  );
  if (seed % 3 === 0 && stuck.length > 0 && room.violations.length === 0) {
    const tab = plan.pick(stuck);
    steps.push(
      `follow the advice of ${String(tab)}: ${(await followAdvice(room, tab)).join(', ')}`,
    );
  }
  const recoveredCount = room.violations.length === 0 ? await recover(room) : 0;
  steps.push(`at the end: ${room.tabs.join(', ')}`);
  const acknowledgedCount = [...room.histories.values()].flatMap(
    ({ acknowledged }) => acknowledged,
  ).length;
  return { violations: room.violations, steps, acknowledgedCount, recoveredCount };
}

/** Every browser opens the plain link once for each of its disks. Returns how many histories then had to serve. */
async function recover(room: SimRoom): Promise<number> {
  for (const browser of room.browsers) room.wake(browser);
  for (const tab of room.tabs.filter(({ link }) => link.observer)) tab.close();
  const viable = (): HistoryFacts[] =>
    [...room.histories.values()].filter((facts) => hasMajority(room, facts));
  const serversOf = (facts: HistoryFacts): SimTab[] =>
    room.tabs.filter((tab) => tab.isServing && room.factsOf(tab) === facts);
  const before = new Map(
    [...room.histories.values()].map((facts) => [facts, facts.acknowledged.length]),
  );
  const isWritable = (facts: HistoryFacts): boolean =>
    facts.acknowledged.length > (before.get(facts) ?? 0);
  const endMs = room.time.nowMs + RECOVERY_MS;
  do {
    for (const browser of room.browsers) {
      const isIdle = [...browser.disks.values()].some(
        (disk) => !browser.tabs.some((tab) => tab.disk === disk),
      );
      if (isIdle && browser.tabs.length < 2 * room.link.servers + 4) room.open(browser);
    }
    await room.run(1_500);
    for (const facts of viable()) {
      const writer = serversOf(facts).at(-1);
      if (writer !== undefined) void room.write(writer);
    }
    await room.run(200);
  } while (!viable().every(isWritable) && room.time.nowMs < endMs);
  if (!viable().every(isWritable))
    room.violations.push('dead end: a majority is back, but accepts no write');
  const agrees = (facts: HistoryFacts): boolean =>
    new Set(serversOf(facts).map(({ names }) => names.join())).size <= 1;
  if (!(await room.until(() => viable().every(agrees), 30_000)))
    room.violations.push('replicas differ: at the end');
  for (const tab of room.tabs) room.checkServed(tab);
  return viable().length;
}

/**
 * The end of a chaos run: after the last fault, every server must serve again with all acknowledged
 * data.
 */

import type { SessionStatus } from './inPageEnding.ts';
import { readSessionStatus, dumpTree } from './inPageEnding.ts';
import type { ChaosTab } from './chaosTab.ts';
import type { ChaosTabs } from './chaosTabs.ts';
import { until } from './until.ts';
import type { History } from './history.ts';
import { checkTrees } from './finalTrees.ts';
import { perform } from './inPage.ts';

/** Longer than any election. This limit and the others are in load-adjusted time (see `Pulse`). */
const QUORUM_WITHIN_MS = 60_000;
/** The session timeout is 10 s, and a new leader restarts it for every session. */
const ONE_TREE_WITHIN_MS = 60_000;
const READ_WITHIN_MS = 60_000;
/** Stops a run in which new tabs do not take the voters' seats from opening ever more. */
const MAX_TAB_COUNT = 10;

/**
 * Returns how long after the last fault a quorum was serving, and how long until all servers were.
 */
export async function recover(tabs: ChaosTabs): Promise<{ quorumMs: number; allMs: number }> {
  const { pulse } = tabs;
  const beganMs = performance.now();
  let quorumMs: number | null = null;
  // The open tabs may hold observers' seats, so a quorum may need new ones too.
  const seatsAreTaken = async (): Promise<boolean> => {
    const seen = await Promise.all(tabs.healthy.map(look));
    const serving = seen.find((one) => one.serving);
    if (serving !== undefined) quorumMs ??= performance.now() - beganMs;
    if (seen.some(({ sid }) => sid === 0)) return false;
    const voters = serving?.voters ?? seen.flatMap((one) => one.voters);
    const missing = new Set(voters.filter((voter) => !seen.some(({ sid }) => sid === voter)));
    if (seen.length < MAX_TAB_COUNT) for (const sid of missing) await tabs.reopen(sid);
    return serving !== undefined && missing.size === 0;
  };
  await until('a quorum serves and every voter has a tab', QUORUM_WITHIN_MS, seatsAreTaken, pulse);
  const allServe = async (): Promise<boolean> => {
    const seen = await Promise.all(tabs.all.map(look));
    return (
      seen.every(({ serving, connected }) => serving && connected) &&
      new Set(seen.map(({ leader, epoch }) => `${leader} ${epoch}`)).size === 1
    );
  };
  await until('all serve under one leader', QUORUM_WITHIN_MS, allServe, pulse);
  const allMs = performance.now() - beganMs;
  return { quorumMs: quorumMs ?? allMs, allMs };
}

/** Adds a final read of every repeatedly written node to the history. */
export async function readRegisters(
  tabs: ChaosTabs,
  history: History,
  nowMs: () => number,
): Promise<void> {
  const { all } = tabs;
  for (const [index, path] of [...history.registers].entries()) {
    const tab = all[index % all.length];
    if (tab === undefined) throw new Error('no tab is open');
    const isRead = (): Promise<boolean> => readRegister(tab, path, history, nowMs);
    await until(`${path} is read`, READ_WITHIN_MS, isRead, tabs.pulse);
  }
}

/**
 * Returns false if the read must be retried. On a busy machine the tab may have lost its leader.
 */
async function readRegister(
  tab: ChaosTab,
  path: string,
  history: History,
  nowMs: () => number,
): Promise<boolean> {
  const task = { kind: 'register', path, input: { kind: 'read' }, synced: true } as const;
  const call = history.called(task, `end in ${tab.name}`, nowMs());
  try {
    const reply = await tab.ask(perform, task);
    if (reply === null) history.withdrawn(call);
    else history.returned(call, reply, nowMs());
    return reply !== null;
  } catch (error) {
    history.returned(call, null, nowMs());
    throw error;
  }
}

/** Returns a description of each violation. */
export async function compare(tabs: ChaosTabs, history: History): Promise<readonly string[]> {
  const { all } = tabs;
  let wrong: readonly string[] = ['no tab could be asked for its tree'];
  // A session that is not renewed in time can expire during the check, so it is retried.
  const isRight = async (): Promise<boolean> => {
    const held = await Promise.all(
      all.map(async (tab) => ({ by: tab.name, nodes: await tab.ask(dumpTree, '/') })),
    );
    const living = new Set((await Promise.all(all.map(look))).map(({ session }) => session));
    wrong = checkTrees(held, history, living);
    return wrong.length === 0;
  };
  const trees = await until(
    'all servers have the same tree',
    ONE_TREE_WITHIN_MS,
    isRight,
    tabs.pulse,
  ).then(
    () => [],
    () => wrong,
  );
  const sights = await Promise.all(all.map(look));
  const reply = sights.flatMap(({ problems }, index) =>
    problems.map((problem) => `${all[index]?.name}: ${problem}`),
  );
  return [...reply, ...trees];
}

const NOT_THERE: SessionStatus = {
  sid: 0,
  voters: [],
  serving: false,
  connected: false,
  leader: null,
  epoch: 0,
  session: '',
  problems: [],
};

const look = (tab: ChaosTab): Promise<SessionStatus> =>
  tab.ask(readSessionStatus, null).catch(() => NOT_THERE);

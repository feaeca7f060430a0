/** One run: a fresh ensemble behind the proxy, the user's command, and at most one fault. */

import { nodeClock } from '../../../../platform/node/nodeClock.ts';
import { buildAccount } from '../../account.ts';
import { formatDuration } from '../../formatValue.ts';
import { Ensemble } from '../../../../testing/ensemble.ts';
import { FILMED_TOPICS } from '../../../../testing/ensembleFilm.ts';
import { CommandProcess, type Exit } from './commandProcess.ts';
import { findDecisiveSteps } from './decisiveSteps.ts';
import { type ExploreOptions, SERVER_COUNT } from './options.ts';
import { FaultProxy } from './proxy.ts';
import { RunFilm, type Step } from './runFilm.ts';
import { RunLog } from './runLog.ts';
import type { AimedFault } from './targets.ts';
import { describeWaits } from './waits.ts';

const POLL_MS = 50;

export interface RunPlan {
  readonly options: ExploreOptions;
  readonly fault: AimedFault | null;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

export interface RunResult {
  /** 0 if the run passed. */
  readonly exit: Exit | 'timeout';
  /** A sentence that describes `exit`. */
  readonly message: string;
  readonly commandMs: number;
  readonly isInjected: boolean;
  readonly output: readonly string[];
  /** Empty if the run passed. */
  readonly account: readonly Step[];
  /** After a timeout, what each client was waiting for. These are also the last steps of the account. */
  readonly waits: readonly string[];
  readonly log: RunLog;
  readonly film: RunFilm;
}

/** Rejects if the command cannot be tested, or with the signal's reason. Either way it leaves nothing running. */
export async function runOnce(plan: RunPlan): Promise<RunResult> {
  const { options, fault, signal } = plan;
  signal.throwIfAborted();
  const log = new RunLog(fault);
  const film = new RunFilm();
  const ensemble = await Ensemble.start({
    servers: SERVER_COUNT,
    settings: options.settings,
    topics: [...FILMED_TOPICS, 'session'],
    onEvent: (record) => {
      const { event } = record;
      if (event.topic === 'session' && event.type === 'expired') log.expired.add(event.sessionId);
      if (event.topic !== 'session' || event.type !== 'closed') return film.add(record);
      film.add({ ...record, event: { ...event, expired: log.expired.has(event.sessionId) } });
      log.sessionClosed(event);
    },
  });
  const proxy = new FaultProxy(ensemble, log, film);
  try {
    await proxy.start(options.port);
    const startMs = nodeClock.now();
    const command = new CommandProcess(
      options.command.map((word) => word.replaceAll('{hosts}', proxy.hosts)),
      { ZOOKEEPER_HOSTS: proxy.hosts, ZOOKEEPER_ADMIN_HOSTS: proxy.adminHosts },
    );
    const result = await waitForExit(command, proxy, log, plan)
      .then((exit) => {
        film.end();
        // Build the account before stopping the command, because stopping it would end its sessions.
        return explain(exit, nodeClock.now() - startMs, log, ensemble);
      })
      .finally(() => command.stop());
    return { ...result, output: command.output, log, film };
  } finally {
    await proxy.close();
    await ensemble.close();
  }
}

function waitForExit(
  command: CommandProcess,
  proxy: FaultProxy,
  log: RunLog,
  plan: RunPlan,
): Promise<RunResult['exit']> {
  const startMs = nodeClock.now();
  let timer: NodeJS.Timeout | undefined;
  return new Promise<RunResult['exit']>((resolve, reject) => {
    command.exited.then(resolve, reject);
    void proxy.failed.then(reject);
    timer = setInterval(() => {
      if (plan.signal.aborted) reject(plan.signal.reason);
      else if (nodeClock.now() > findDeadlineMs(startMs, log, plan)) resolve('timeout');
    }, POLL_MS);
  }).finally(() => clearInterval(timer));
}

/**
 * Returns the time at which the run times out. After a fault, a correct program may have to wait for a disconnected
 * session to expire. So unless `--timeout` was given, the timeout starts again at that expiry, up to a fixed maximum.
 */
export function findDeadlineMs(
  startMs: number,
  log: RunLog,
  { options, timeoutMs }: Pick<RunPlan, 'options' | 'timeoutMs'>,
): number {
  if (options.timeoutMs !== null || log.trace.faults.length === 0) return startMs + timeoutMs;
  const sessions = [...log.sessions.values()];
  const longestMs = sessions.reduce((max, session) => Math.max(max, session.timeoutMs), 0);
  const latestMs = startMs + 2 * (timeoutMs + longestMs);
  if (sessions.some(({ state, watches }) => state === 'open' && watches === null)) return latestMs;
  return Math.min(latestMs, Math.max(startMs, log.lastExpiryMs) + timeoutMs);
}

async function explain(
  exit: RunResult['exit'],
  commandMs: number,
  log: RunLog,
  ensemble: Ensemble,
): Promise<Omit<RunResult, 'output' | 'log' | 'film'>> {
  const { trace } = log;
  const message = describeExit(exit, commandMs);
  const result = { exit, message, commandMs, isInjected: trace.faults.length > 0 };
  if (exit === 0) return { ...result, account: [], waits: [] };
  const verdict = { ...log.moment(), kind: 'error', message, client: null, error: null } as const;
  const { timeMs } = verdict;
  const steps = buildAccount({
    trace,
    verdict,
    znodes: [],
    owners: new Map(),
    endMs: timeMs,
    sourceFile: null,
    decisive: findDecisiveSteps(log),
  });
  const waits = exit === 'timeout' ? await describeWaits(log, ensemble) : [];
  return { ...result, account: [...steps, ...waits.map((text) => ({ timeMs, text }))], waits };
}

function describeExit(exit: RunResult['exit'], commandMs: number): string {
  if (exit === 'timeout') return `The command is still running after ${formatDuration(commandMs)}.`;
  return typeof exit === 'number'
    ? `The command exits with status ${exit}.`
    : `The command is killed by ${exit}.`;
}

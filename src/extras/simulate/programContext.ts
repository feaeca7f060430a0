/** Builds the arguments of a program and of its client functions. */

import * as api from '../../client/api.ts';
import type { ZooKeeper } from '../../client/zooKeeper.ts';
import { ErrorCode } from '../../core/wire/errorCodes.ts';
import { Actor } from './actor.ts';
import { formatValue } from './formatValue.ts';
import { wrongArgument } from '../../client/optionChecks.ts';
import type { ClientContext, Helpers, ProgramContext, Remote } from './program.ts';
import type { Run } from './run.ts';
import { captureSite } from './sourceLines.ts';

const NAMES = ['Alice', 'Bob', 'Carol', 'Dave', 'Erin', 'Frank', 'Grace', 'Heidi', 'Ivan', 'Judy'];
const VALID_NAME = /^[\p{L}\p{N}_.-]{1,40}$/u;
const MAX_CLIENT_COUNT = 100;
const MAX_SESSION_COUNT = 50;
/** The one-way latency of a call to a remote service. */
const REMOTE_LATENCY_MS = [0.5, 2] as const;
const POLL_MS = 100;
/**
 * The extra time that `stopFaults` waits after a session timeout. It covers the longest pause before a client
 * reconnects, and the two ticks that an expiry can take.
 */
const RECOVERY_MS = 5_000;
const MAX_CAUSE_DEPTH = 10;

export function createProgramContext(run: Run): ProgramContext {
  const { program } = run;
  return {
    ...api,
    ...createHelpers(run, program),
    admin: (task) => admin(run, task),
    clients: async (countOrNames, client) => {
      if (typeof client !== 'function') {
        throw wrongArgument('the second argument of clients()', 'a function', client);
      }
      const names = namesFor(run, countOrNames);
      const site = captureSite();
      for (const name of names) run.unattended.set(name, site);
      const results = await Promise.all(
        names.map((name, index) => runClient(run, name, index, client)),
      );
      // Wait for a task of the program's own process before returning. Otherwise the code after
      // `await clients()` would count as part of the client that finished last.
      await program.wait(0);
      return results;
    },
    isExpired: (zk) => run.endedSessions.has(zk.sessionId),
    observe: (listener) => {
      if (typeof listener !== 'function') {
        throw wrongArgument('the argument of observe()', 'a function', listener);
      }
      run.observers.add(listener);
      return () => void run.observers.delete(listener);
    },
    stopFaults: async () => {
      run.faults.isStopped = true;
      await program.wait(Math.max(0, run.faults.endMs - run.time.nowMs));
      while (run.stableLeader() === null) await program.wait(POLL_MS);
      await program.wait(run.settings.sessionTimeoutMs + RECOVERY_MS);
      run.unattended.clear();
    },
  };
}

function createHelpers(run: Run, actor: Actor): Helpers {
  const random = actor.world.random.fork('program');
  return {
    sleep: (durationMs) => {
      if (!Number.isFinite(durationMs) || durationMs < 0) {
        throw wrongArgument('the argument of sleep()', 'a number of milliseconds', durationMs);
      }
      const { owner, program, caller, faults } = run;
      // A client may call the program's `sleep`, so work out whether the program itself is
      // sleeping. `caller` alone does not tell: it also names a client that has merely woken the
      // program. But while the program is waiting for `admin()`, a client in `caller` really is the
      // caller.
      const isOfProgram = actor === program && (caller === program || faults.adminCount === 0);
      return actor.call('sleep', 'sleep', null, [durationMs], (call) => {
        run.faults.reached(call, null);
        // A client may use the program's `sleep`, whose timer survives the client. The timer must not wake a client
        // that has been killed meanwhile.
        return new Promise((resolve) =>
          actor.after(durationMs, () => {
            if (isOfProgram) run.unattended.clear();
            if (owner?.isKilled !== true) resolve();
          }),
        );
      });
    },
    random: (low, high) => {
      if (low === undefined && high === undefined) return random.fraction();
      if (low === undefined || high === undefined || !Number.isInteger(high - low) || low > high) {
        throw wrongArgument('the arguments of random()', 'two whole numbers in order', [low, high]);
      }
      return random.integer(low, high);
    },
    log: (...values) =>
      run.recorder?.log(
        actor.name,
        values.map((value) => (typeof value === 'string' ? value : formatValue(value))).join(' '),
      ),
    assert: (condition, message) => {
      if (condition instanceof Promise) {
        // Like a failed assertion, this must fail the run even if the program catches the error.
        const problem = 'assert() was given a promise, which always counts as true. Add await.';
        if (run.owner?.isKilled !== true) run.fail('error', problem, captureSite());
        throw new TypeError(problem);
      }
      if (condition) return;
      const text = message === undefined ? 'Assertion failed' : `Assertion failed: ${message}`;
      if (run.owner?.isKilled !== true) run.fail('assertion', text, captureSite());
      throw Object.assign(new Error(text), { name: 'AssertionError' });
    },
    // The program may wrap a service once for all its clients, so the caller is looked up at each call.
    remote: (service) =>
      createRemote(run, service, () => (actor.name === null ? run.caller : actor)),
  };
}

function createRemote<Service extends object>(
  run: Run,
  service: Service,
  caller: () => Actor,
): Remote<Service> {
  if (typeof service !== 'object' || service === null) {
    throw wrongArgument('the argument of remote()', 'an object with methods', service);
  }
  const callMethod = (name: string, method: (...args: unknown[]) => unknown, args: unknown[]) => {
    const actor = caller();
    const travel = (): Promise<void> =>
      actor.wait(actor.world.random.between(...REMOTE_LATENCY_MS));
    return actor.call('remote', 'remote', name, args, async (call) => {
      run.faults.reached(call, null);
      await travel();
      try {
        return await run.runAs(run.program, () => method.apply(service, args));
      } finally {
        run.faults.reached(call, 'applied');
        await travel();
      }
    });
  };
  // The proxy's target is an empty object and not the service, because a proxy cannot replace the methods of a frozen
  // target.
  return new Proxy({} as Remote<Service>, {
    get: (_, name) => {
      const method: unknown = Reflect.get(service, name);
      if (typeof method !== 'function' || typeof name !== 'string') return undefined;
      return (...args: unknown[]) => callMethod(name, method as () => unknown, args);
    },
  });
}

async function admin<Result>(run: Run, task: (zk: ZooKeeper) => Result): Promise<Awaited<Result>> {
  if (typeof task !== 'function')
    throw wrongArgument('the argument of admin()', 'a function', task);
  const { program, faults, caller } = run;
  faults.adminCount++;
  try {
    let leader: number | null;
    while ((leader = run.stableLeader()) === null) await program.wait(POLL_MS);
    // The leader has applied every committed write, so no `sync` is needed.
    const session = program.openSession(run.addresses.slice(leader - 1, leader));
    await session.connected();
    try {
      return await run.runAs(program, () => task(session.zk));
    } finally {
      await session.close();
    }
  } finally {
    faults.adminCount--;
    // Wait for a task of the caller's process before returning, so that the code after `await
    // admin()` counts as part of that process. The caller may be a client.
    await caller.wait(0);
  }
}

function namesFor(run: Run, countOrNames: number | readonly string[]): readonly string[] {
  const count = Array.isArray(countOrNames) ? countOrNames.length : countOrNames;
  if (typeof count !== 'number' || !Number.isInteger(count) || count < 0) {
    throw wrongArgument(
      'the first argument of clients()',
      'a count or a list of names',
      countOrNames,
    );
  }
  if (run.clients.size + count > MAX_CLIENT_COUNT) {
    throw new RangeError(`A run can have at most ${MAX_CLIENT_COUNT} clients.`);
  }
  if (typeof countOrNames === 'number') {
    return Array.from({ length: MAX_CLIENT_COUNT }, (_, at) => NAMES[at] ?? `Client${at + 1}`)
      .filter((name) => !run.clients.has(name))
      .slice(0, count);
  }
  for (const [index, name] of countOrNames.entries()) {
    if (typeof name !== 'string' || !VALID_NAME.test(name)) {
      throw wrongArgument(
        "a client's name",
        'one word of up to 40 letters, digits, _ . or -',
        name,
      );
    }
    if (run.clients.has(name) || countOrNames.indexOf(name) < index) {
      throw new TypeError(`There is already a client named ${name}.`);
    }
  }
  return countOrNames;
}

/** Resolves with the result of the client's last process. */
function runClient<Result>(
  run: Run,
  name: string,
  index: number,
  client: (context: ClientContext) => Result,
): Promise<Awaited<Result>> {
  return new Promise((resolve, reject) => {
    const start = (actor: Actor): void => {
      actor.onRestart = start;
      run.runAs(actor, () => runProcess(run, actor, { name, index }, client)).then(resolve, reject);
    };
    start(new Actor(run, name));
  });
}

const never = (): Promise<never> => new Promise(() => {});

/**
 * Runs the client's function in one process, and calls it again after a session expiry. A killed process's code can
 * still be woken by a promise of the program, and whatever it then returns or throws is ignored.
 */
async function runProcess<Result>(
  run: Run,
  actor: Actor,
  { name, index }: Pick<ClientContext, 'name' | 'index'>,
  client: (context: ClientContext) => Result,
): Promise<Awaited<Result>> {
  const helpers = createHelpers(run, actor);
  run.clients.set(name, actor);
  run.trace.running.add(name);
  const closeSessions = (): Promise<unknown> =>
    Promise.all(actor.sessions.map((session) => session.close()));
  for (;;) {
    const opened: ZooKeeper[] = [];
    const connect = async (): Promise<ZooKeeper> => {
      if (actor.isKilled) return never();
      if (opened.length >= MAX_SESSION_COUNT) {
        throw new RangeError(`A client can open at most ${MAX_SESSION_COUNT} sessions.`);
      }
      const session = actor.openSession(run.addresses);
      opened.push(session.zk);
      await session.connected();
      return session.zk;
    };
    try {
      const zk = await connect();
      run.emit(name, { type: 'started' });
      const result = await client({ ...helpers, zk, name, index, connect });
      if (actor.isKilled) return await never();
      run.progress();
      run.trace.running.delete(name);
      run.emit(name, { type: 'finished' });
      await closeSessions();
      return result;
    } catch (error) {
      if (actor.isKilled) return never();
      if (!isSessionExpiry(error) || !opened.some(({ state }) => state === 'expired')) {
        run.failWith(error, 'client', name);
        return never();
      }
      await closeSessions();
      run.trace.sessions.push({ ...run.moment(), client: name, type: 'restarted' });
    }
  }
}

/**
 * Whether the error, or one of its causes, is `SessionExpired`. This compares the code and not the class, because the
 * class differs if the program has loaded its own copy of the client.
 */
export function isSessionExpiry(error: unknown, depth = 0): boolean {
  if (typeof error !== 'object' || error === null || depth > MAX_CAUSE_DEPTH) return false;
  if ('code' in error && error.code === ErrorCode.SessionExpired) return true;
  return 'cause' in error && isSessionExpiry(error.cause, depth + 1);
}

/** Says which znode each session of a hung run waits for, and who owns it. */

import { formatCount } from '../../../../core/base/formatCount.ts';
import { errorMessage } from '../../../../core/base/errors.ts';
import type { ZooKeeper } from '../../../../platform/node/client.ts';
import { actorName, labelOf } from '../../callText.ts';
import { formatNames } from '../../formatValue.ts';
import type { Ensemble } from '../../../../testing/ensemble.ts';
import type { RunLog, Session } from './runLog.ts';
import type { Watch } from './watches.ts';
import { CONFIG_PATH } from './wireCalls.ts';

const MAX_SESSION_COUNT = 20;
/**
 * Only a session's latest watches are described. A cache sets many watches, and the one that the session waits for is
 * usually among the latest.
 */
const MAX_WATCH_COUNT = 3;
const MAX_CHILD_COUNT = 3;

/**
 * Returns one description for each open session. The session that the fault hit comes first, since the others usually
 * wait for it.
 */
export async function describeWaits(log: RunLog, ensemble: Ensemble): Promise<string[]> {
  const isHit = ({ traced }: Session): boolean => traced === log.targetCall?.session;
  const sessions = [...log.sessions.values()]
    .filter(
      (session) =>
        session.state === 'open' && (session.traced !== null || watchesOf(session).length > 0),
    )
    .sort((one, other) => Number(isHit(other)) - Number(isHit(one)));
  if (sessions.length === 0) return ['No client has an open session.'];
  const describer = new WaitDescriber(log, await ensemble.connect());
  const texts = await Promise.all(
    sessions.slice(0, MAX_SESSION_COUNT).map((session) => describer.describe(session)),
  );
  const omitted = sessions.length - texts.length;
  return omitted === 0 ? texts : [...texts, `Not shown: ${formatCount(omitted, 'more session')}.`];
}

const watchesOf = ({ watches }: Session): readonly Watch[] =>
  (watches?.all ?? []).filter(({ path }) => path !== CONFIG_PATH).slice(-MAX_WATCH_COUNT);

const nameOf = ({ traced }: Session): string => actorName(traced?.client ?? null);

class WaitDescriber {
  readonly #log: RunLog;
  readonly #zk: ZooKeeper;

  constructor(log: RunLog, zk: ZooKeeper) {
    this.#log = log;
    this.#zk = zk;
  }

  async describe(session: Session): Promise<string> {
    const who = nameOf(session);
    const { lastCall } = session;
    if (session.watches === null)
      return `${who} is disconnected, but its session has not expired yet.`;
    const waits = watchesOf(session).map(
      async ({ kind, path }) =>
        `${who} waits for ${await this.#znode(path, kind === 'child', session)}.`,
    );
    if (waits.length > 0) return (await Promise.all(waits)).join(' ');
    if (lastCall === null) return `${who} has made no call.`;
    const { method, subject, end } = lastCall;
    if (subject === null) return `${who} has no watch, and last called \`${labelOf(lastCall)}\`.`;
    // A session without a watch may be polling, so describe the znode of its last call.
    const created = method === 'create' ? (end?.ok ? end.result : lastCall.lostReply?.path) : null;
    const znode = await this.#znode(created ?? subject, method === 'getChildren', session);
    return `${who} has no watch, and last called \`${method}\` for ${znode}.`;
  }

  async #znode(path: string, isParent: boolean, waiter: Session): Promise<string> {
    try {
      if (!isParent) return `\`${path}\`, which ${await this.#ownership(path, waiter)}`;
      const { children } = await this.#zk.getChildren(path);
      if (children.length === 0) return `the children of \`${path}\`, which has none`;
      // Sequential znodes queue by their last ten digits.
      const first = [...children]
        .sort((one, other) => one.slice(-10).localeCompare(other.slice(-10)))
        .slice(0, MAX_CHILD_COUNT);
      const owners = first.map(
        async (name) =>
          `\`${name}\` ${await this.#ownership(`${path === '/' ? '' : path}/${name}`, waiter)}`,
      );
      return `the children of \`${path}\`, of which ${formatNames(await Promise.all(owners))}`;
    } catch (error) {
      return `\`${path}\`, whose owner cannot be read (${errorMessage(error)})`;
    }
  }

  async #ownership(path: string, waiter: Session): Promise<string> {
    const stat = await this.#zk.exists(path);
    if (stat === null) return 'does not exist';
    const owner = this.#log.sessions.get(stat.ephemeralOwner);
    if (owner === undefined) return 'is persistent';
    if (owner === waiter) return 'is its own znode';
    return `belongs to ${owner.traced?.client ?? 'an admin session'}`;
  }
}

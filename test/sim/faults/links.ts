/** Faults on the links between servers. Partitions are in `partition.ts`. */

import {
  msText,
  nameOf,
  type Target,
  type DrawnFaultKind,
  type Repair,
  type FaultKind,
  type ScatteredFaultKind,
} from './faultKind.ts';
import type { FaultContext } from './faultContext.ts';

interface Link {
  readonly from: Target;
  readonly to: Target;
}

/** Ends every network fault. Held data arrives in order. */
export const healNetwork: Repair = { ensemble: ({ ensemble }) => ensemble.heal() };

/** Calls `act` with the machine names of both ends. Returns false unless they are two different servers. */
function injectOnLink(
  { from, to }: Link,
  context: FaultContext,
  act: (left: string, right: string) => boolean | void,
): boolean {
  const [left, right] = [context.find(from), context.find(to)];
  if (left === null || right === null || left === right) return false;
  return act(context.ensemble.machine(left).name, context.ensemble.machine(right).name) !== false;
}

export const halfOpen: DrawnFaultKind<Link> = {
  text: ({ from, to }) => `traffic from ${nameOf(from)} to ${nameOf(to)} is blocked`,
  draw: ({ anyTarget, anyServer }) => ({ from: anyTarget(), to: anyServer() }),
  inject: (link, context) =>
    injectOnLink(link, context, (left, right) => context.network.block(left, right)),
  repair: healNetwork,
};

export const reset: DrawnFaultKind<Link> = {
  text: ({ from, to }) => `all connections between ${nameOf(from)} and ${nameOf(to)} break`,
  draw: ({ anyTarget, anyServer }) => ({ from: anyTarget(), to: anyServer() }),
  inject: (link, context) =>
    injectOnLink(link, context, (left, right) => context.network.reset(left, right)),
  repair: null,
};

export const refuse: DrawnFaultKind<Link> = {
  text: ({ from, to }) => `${nameOf(to)} refuses new connections from ${nameOf(from)}`,
  draw: ({ anyTarget }) => ({ from: anyTarget(), to: anyTarget() }),
  inject: (link, context) =>
    injectOnLink(link, context, (left, right) => context.network.refuse(left, right)),
  repair: healNetwork,
};

/** A proxy is never removed, so the ensemble must also recover behind it. */
export const proxy: ScatteredFaultKind<{ readonly server: Target | 'all' }> = {
  text: ({ server }) =>
    `${server === 'all' ? 'every server' : nameOf(server)} is put behind a TCP proxy`,
  stream: 'proxies',
  draw: ({ random, anyTarget }) => ({ server: random.chance(0.5) ? 'all' : anyTarget() }),
  inject: ({ server }, context) => {
    const { ensemble, network } = context;
    const targets = server === 'all' ? ensemble.sids : [context.find(server)];
    const sids = targets.filter((sid) => sid !== null);
    for (const sid of sids) network.addProxy(ensemble.machine(sid).name);
    return sids.length > 0;
  },
  repair: null,
};

interface SlowLink extends Link {
  readonly latencyMs: readonly [number, number];
}

export const slowLink: DrawnFaultKind<SlowLink> = {
  text: ({ from, to, latencyMs: [lowMs, highMs] }) =>
    `the latency from ${nameOf(from)} to ${nameOf(to)} is ${msText(lowMs)} to ${msText(highMs)}`,
  draw: ({ random, anyTarget, anyServer }) => {
    const lowMs = random.between(5, 200);
    const latencyMs = [lowMs, lowMs * random.between(1, 3)] as const;
    return { from: anyTarget(), to: anyServer(), latencyMs };
  },
  inject: (link, context) =>
    injectOnLink(link, context, (left, right) =>
      context.network.setLatency(left, right, link.latencyMs),
    ),
  repair: healNetwork,
};

/** Holds traffic in one direction, or in both, for `durationMs` and then delivers it. */
interface HeldLink extends Link {
  readonly both: boolean;
  readonly durationMs: number;
}

export const heldLink: DrawnFaultKind<HeldLink> = {
  text: ({ from, to, both, durationMs }) =>
    `traffic from ${nameOf(from)} to ${nameOf(to)}${both ? ' and back' : ''} is held for ${msText(durationMs)}`,
  draw: ({ random, serverCount }) => {
    const [from, to] = random.shuffle(Array.from({ length: serverCount }, (_, index) => index + 1));
    return {
      from: random.chance(0.3) ? 'leader' : (from ?? 1),
      to: to ?? 1,
      both: random.chance(0.5),
      durationMs: random.between(20, 1_500),
    };
  },
  inject: (link, context) =>
    injectOnLink(link, context, (left, right) => {
      const { network } = context;
      const ways = [[left, right] as const, ...(link.both ? [[right, left] as const] : [])].filter(
        ([from, to]) => !network.blocked(from, to),
      );
      for (const [from, to] of ways) network.block(from, to);
      // After a repair, a block on this link belongs to a later fault and must stay.
      context.afterUnlessRepaired(link.durationMs, () => {
        for (const [from, to] of ways) network.unblock(from, to);
      });
    }),
  repair: healNetwork,
};

/** The receiver of one connection reads a few bytes every `everyMs`. */
interface SlowReader extends Link {
  /** Selects the connection. */
  readonly pick: number;
  readonly everyMs: number;
}

export const slowReader: FaultKind<SlowReader> = {
  text: ({ from, to, everyMs }) =>
    `${nameOf(to)} reads only a few bytes every ${msText(everyMs)} on one connection from ${nameOf(from)}`,
  inject: (link, context) =>
    injectOnLink(link, context, (left, right) =>
      context.network.slowReader(left, right, link.pick, link.everyMs),
    ),
  repair: healNetwork,
  effects: ['waits', 'goes on', 'disconnects'].map((what) => `slow reader: its writer ${what}`),
};

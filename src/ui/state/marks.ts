/** A shape and a word for each kind of message, so that none is marked by colour alone. Pure. */

import type { MessageKind } from '../../events/messages.ts';

export interface Mark {
  readonly word: string;
  /** An explanation for newcomers. */
  readonly meaning: string;
  /** The SVG path of the mark, centred on 0, 0. */
  path(radius: number): string;
  /** Whether it is drawn as an outline. */
  readonly hollow: boolean;
}

const polygon = (corners: readonly (readonly [number, number])[]): string =>
  `M${corners.map(([x, y]) => `${x.toFixed(2)} ${y.toFixed(2)}`).join('L')}Z`;

const regular = (count: number, radius: number, turn: number): string =>
  polygon(
    Array.from({ length: count }, (_, index) => {
      const angle = turn + (index * 2 * Math.PI) / count;
      return [radius * Math.cos(angle), radius * Math.sin(angle)] as const;
    }),
  );

const circle = (radius: number): string =>
  `M${radius} 0A${radius} ${radius} 0 1 1 ${-radius} 0A${radius} ${radius} 0 1 1 ${radius} 0Z`;

function plus(radius: number): string {
  const arm = radius;
  const half = radius * 0.35;
  return polygon([
    [-half, -arm],
    [half, -arm],
    [half, -half],
    [arm, -half],
    [arm, half],
    [half, half],
    [half, arm],
    [-half, arm],
    [-half, half],
    [-arm, half],
    [-arm, -half],
    [-half, -half],
  ]);
}

const tick = (radius: number): string =>
  polygon(
    (
      [
        [-1, 0.05],
        [-0.62, -0.35],
        [-0.25, 0.05],
        [0.65, -0.85],
        [1.05, -0.45],
        [-0.25, 0.85],
      ] as const
    ).map(([x, y]) => [x * radius, y * radius] as const),
  );

/** The mark for events inside a server: a bar across its lane. */
export const barMark = (radius: number): string =>
  polygon([
    [-radius, -radius / 3],
    [radius, -radius / 3],
    [radius, radius / 3],
    [-radius, radius / 3],
  ]);

const UP = -Math.PI / 2;

export const MARKS: Readonly<Record<MessageKind, Mark>> = {
  vote: {
    word: 'vote',
    meaning: 'whom a server wants to lead',
    path: (radius) => regular(4, radius * 1.15, UP),
    hollow: false,
  },
  sync: {
    word: 'sync',
    meaning: 'a new leader and its followers agree on epoch and history',
    path: (radius) => regular(6, radius * 1.05, 0),
    hollow: false,
  },
  request: {
    word: 'request',
    meaning: 'a follower passes a client’s request on to the leader',
    path: plus,
    hollow: false,
  },
  proposal: {
    word: 'proposal',
    meaning: 'the leader wants a transaction logged',
    path: (radius) => regular(4, radius * 1.2, UP / 2),
    hollow: false,
  },
  ack: {
    word: 'ack',
    meaning: 'it is on my disk',
    path: (radius) => regular(3, radius * 1.2, UP),
    hollow: false,
  },
  commit: {
    word: 'commit',
    meaning: 'a quorum has it on disk: apply it',
    path: tick,
    hollow: false,
  },
  ping: {
    word: 'ping',
    meaning: 'are you there?',
    path: (radius) => circle(radius * 0.7),
    hollow: true,
  },
};

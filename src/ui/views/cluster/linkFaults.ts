/** The faults that can be injected into a peer link in its current state. Pure. */

import type { Fault } from '../../../core/ports/command.ts';
import type { DirectionOf } from '../../../events/narration/index.ts';

/** Slow enough to stand out from the other links. */
const SLOW_LINK_MS = 20;

interface LinkFaultChoice {
  readonly label: string;
  readonly description: string;
  readonly fault: Fault;
}

export function linkFaults(
  a: number,
  b: number,
  directionOf: DirectionOf,
): readonly LinkFaultChoice[] {
  const directions = [directionOf(a, b), directionOf(b, a)];
  const way = { from: a, to: b, both: true };
  const cutOneWay = (from: number, to: number): LinkFaultChoice | false =>
    directionOf(from, to) !== 'held' && {
      label: `Cut ${from} → ${to}`,
      description: `Holds only the messages from server ${from} to server ${to}`,
      fault: { verb: 'hold', way: { from, to, both: false } },
    };
  const choices: readonly (LinkFaultChoice | false)[] = [
    directions.some((each) => each !== 'open') && {
      label: 'Heal',
      description: 'Delivers the queued messages',
      fault: { verb: 'release', way },
    },
    directions.some((each) => each !== 'held') && {
      label: 'Cut',
      description: 'Holds all messages until the link is healed',
      fault: { verb: 'hold', way },
    },
    cutOneWay(a, b),
    cutOneWay(b, a),
    {
      label: 'Slow down',
      description: `Delays each message by ${SLOW_LINK_MS} ms`,
      fault: { verb: 'slow', way, latencyMs: SLOW_LINK_MS },
    },
    {
      label: 'Reset connections',
      description: 'Breaks the connections. The servers can reconnect at once',
      fault: { verb: 'break', between: [a, b] },
    },
  ];
  return choices.filter((choice) => choice !== false);
}

/**
 * What a room's commands promise about one part of one server, such as its process or its disk. The last confirmed
 * command holds until it expires. An unknown outcome, or overlapping commands of two hosts, permit either result.
 */

export interface GivenCommand {
  readonly line: string;
  /** The tab that gave it. */
  readonly host: object;
  readonly givenMs: number;
  readonly durationMs: number;
  outcome: 'unknown' | 'confirmed' | 'refused';
  /** From then on it is no longer under way. */
  settledMs: number;
}

interface Expectation<State> {
  readonly command: GivenCommand;
  readonly state: State;
}

export class CommandModel<State> {
  readonly #normal: State;
  /** The commands that may be the last one to have taken effect, in the order in which they were given. */
  #candidates: Expectation<State>[];

  constructor(normal: State) {
    this.#normal = normal;
    const start = { line: 'the start', host: {}, givenMs: -1, durationMs: 0, settledMs: -1 };
    this.#candidates = [{ command: { ...start, outcome: 'confirmed' }, state: normal }];
  }

  expect(command: GivenCommand, state: State): void {
    this.#candidates.push({ command, state });
  }

  /** Call when no command is under way. Returns null if `actual` is permitted, and otherwise the commands that it contradicts. */
  check(actual: State, nowMs: number): string | null {
    const last = this.#candidates.filter(
      ({ command }, index) =>
        command.outcome !== 'refused' &&
        !this.#candidates.slice(index + 1).some((later) => replaces(later.command, command)),
    );
    this.#candidates = last.filter(
      ({ command: { givenMs, settledMs, durationMs }, state }) =>
        (actual === this.#normal && nowMs >= givenMs + durationMs) ||
        (actual === state && (state === this.#normal || nowMs <= settledMs + durationMs)),
    );
    if (this.#candidates.length > 0) return null;
    return last.map(({ command }) => `"${command.line}"`).join(' or ');
  }
}

const replaces = (later: GivenCommand, earlier: GivenCommand): boolean =>
  later.outcome === 'confirmed' &&
  (later.host === earlier.host || earlier.settledMs < later.givenMs);

/** "Break a rule": plays the same run with and without one of ZooKeeper's rules, and compares what clients see. */

import type { ClientViolation } from '../../../rules/clientViolation.ts';
import { type RequestSummary, summarizeRequests } from '../../../rules/requests.ts';
import {
  buildRuleExampleRun,
  describeDisabledRule,
  findRuleForRun,
  getRunEndMs,
  type Rule,
  RULES,
} from '../../../rules/rules.ts';
import type { Run } from '../../../../../inspect/runs/run.ts';
import type { HeadlineMessage } from '../../../../../events/narration/index.ts';
import type { LabSession } from '../labSession.svelte.ts';
import type { LabWorker } from '../startLabWorker.ts';
import { ViolationSearch } from './violationSearch.svelte.ts';

/** At this speed, an example of a few seconds takes about half a minute. */
const EXAMPLE_SLOWDOWN = 10;

const VIOLATION_TITLES = {
  lostWrite: 'An acknowledged write was lost.',
  staleRead: 'A client keeps reading old data.',
  wentBack: 'A client went back in time.',
  duplicateCreate: 'Two clients created the same znode.',
  orphanedEphemeral: 'An ephemeral znode outlived its session.',
  noReply: 'A request gets no reply.',
} as const;

/** Identifies a run, whether its rule is on or off. */
const keyOf = ({ setup, commands }: Run): string =>
  [setup.seed, ...commands.map(({ command }) => command)].join('\n');

type Replies = readonly RequestSummary[];

export class RuleExperiment {
  readonly search: ViolationSearch;
  readonly #session: LabSession;
  /**
   * The rule that the user chose. Undefined before any choice, and null if the user went back to the list of all
   * rules.
   */
  #chosen: Rule | null | undefined = $state.raw();
  /** The latest run that the search found, with its rule off. */
  #found: { readonly rule: Rule; readonly run: Run } | null = $state.raw(null);
  /**
   * What clients saw in the other variant of the run on screen: with the rule on if it is now off, and vice versa.
   */
  #opposite: { readonly key: string; readonly isOn: boolean; readonly replies: Replies } | null =
    $state.raw(null);

  constructor(session: LabSession, startWorker: () => LabWorker) {
    this.#session = session;
    this.search = new ViolationSearch(startWorker);
  }

  /** The rule whose example is on screen, with that rule on or off. */
  readonly #played: Rule | null = $derived.by(() => {
    const { run } = this.#session.lab;
    const found = this.#found;
    const rule = found && keyOf(found.run) === keyOf(run) ? found.rule : findRuleForRun(run);
    const { withoutRule } = run.setup;
    return withoutRule === null || withoutRule === rule?.id ? rule : null;
  });

  /** The rule that is off in the run on screen. */
  get #disabledRule(): Rule | null {
    return RULES.find(({ id }) => id === this.#session.lab.run.setup.withoutRule) ?? null;
  }

  /** Says how the servers on screen differ from ZooKeeper's, if they do. */
  get warning(): string | null {
    const { withoutRule } = this.#session.lab.run.setup;
    return withoutRule === null ? null : describeDisabledRule(withoutRule);
  }

  /** The rule that the panel shows. */
  get rule(): Rule | null {
    return this.#chosen === undefined ? (this.#played ?? this.#disabledRule) : this.#chosen;
  }

  choose(rule: Rule | null): void {
    this.search.stop();
    this.#chosen = rule;
  }

  /**
   * The results seen so far for the chosen rule. Null unless the run on screen is that rule's example, or has that
   * rule off.
   */
  readonly result = $derived.by(() => {
    const { rule } = this;
    const disabledRule = this.#disabledRule;
    const { lab, isOpening } = this.#session;
    if (isOpening || rule === null || (rule !== this.#played && rule !== disabledRule)) return null;
    const isSeen = ({ timeMs }: { timeMs: number }): boolean => timeMs <= lab.seenMs;
    const isOn = disabledRule === null;
    const replies = summarizeRequests(lab.clientEvents, lab.seenMs);
    const opposite = this.#opposite;
    const others =
      opposite?.key === keyOf(lab.run) && opposite.isOn !== isOn ? opposite.replies : [];
    return {
      isOn,
      isOver: lab.seenMs >= getRunEndMs(lab.run),
      violation: lab.violations.find(isSeen) ?? null,
      withRule: isOn ? replies : others,
      withoutRule: isOn ? others : replies,
    };
  });

  /**
   * The headline that gives the verdict at the moment shown, or null for the usual headline. Outside a rule's
   * example, a violation is shown only until the next command.
   */
  get message(): HeadlineMessage | null {
    const { lab } = this.#session;
    const { timeMs } = lab.position;
    const lastCommandMs = lab.executedCommands.at(-1)?.timeMs ?? 0;
    const { violation } = this;
    const { withoutRule } = lab.run.setup;
    if (violation !== undefined) {
      if (violation.timeMs < lastCommandMs && this.#played === null) return null;
      const detail = this.warning ?? undefined;
      return { title: VIOLATION_TITLES[violation.kind], detail, tone: 'danger' };
    }
    if (this.#played === null || withoutRule !== null || timeMs < getRunEndMs(lab.run)) return null;
    return {
      title: 'Every guarantee holds.',
      detail: `This run keeps the rule “${this.#played.name}”.`,
    };
  }

  /** The latest violation up to the moment shown. */
  get violation(): ClientViolation | undefined {
    const { violations, position } = this.#session.lab;
    return violations.findLast(({ timeMs }) => timeMs <= position.timeMs);
  }

  /** Plays the chosen rule's run from its start. */
  async play(isOn: boolean): Promise<void> {
    const { rule, result } = this;
    if (rule === null) return;
    const { lab } = this.#session;
    this.choose(rule);
    if (result !== null && result.isOn !== isOn) {
      const replies = result.isOn ? result.withRule : result.withoutRule;
      this.#opposite = { key: keyOf(lab.run), isOn: result.isOn, replies };
    }
    const run = this.#found?.rule === rule ? this.#found.run : buildRuleExampleRun(rule, false);
    const setup = { ...run.setup, withoutRule: isOn ? null : rule.id };
    await this.#session.openNew({ ...run, setup }, true);
    lab.cluster.playhead.slowdown = EXAMPLE_SLOWDOWN;
  }

  skipToResult(): void {
    const { lab } = this.#session;
    // Go 1 ms past the end. The timeline draws simultaneous events slightly later than they
    // happened, so the exact end could miss the last ones.
    lab.show(getRunEndMs(lab.run) + 1);
  }

  /** Searches for a different run that fails without the chosen rule, and plays it. */
  findAnother(): void {
    const { rule } = this;
    if (rule === null) return;
    this.search.search(rule, (run) => {
      this.#found = { rule, run };
      void this.play(false);
    });
  }
}

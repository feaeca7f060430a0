/** The text that the page adds to a lesson: the verdict on an answer, and the prompt to inject the next fault. */

import { serverList } from '../../../events/narration/index.ts';
import { parseRecordedCommand } from '../../../faults/command.ts';
import type { LessonAnswer, LessonStep } from './lesson.ts';

export const NOT_ZOOKEEPER = 'ZooKeeper does not do this.';

/**
 * Whether this is a wrong answer whose scene runs with one of ZooKeeper's rules turned off. A
 * disabled bug fix (`fix-…`) does not count, because ZooKeeper really behaved that way once.
 */
export const isHypothetical = ({ isRight, withoutRule }: LessonAnswer): boolean =>
  !isRight && withoutRule !== null && !withoutRule.startsWith('fix-');

export function describeVerdict(answer: LessonAnswer): string {
  if (answer.isRight) return 'Right.';
  return isHypothetical(answer) ? `Not quite. ${NOT_ZOOKEEPER}` : 'Not quite.';
}

export interface FaultPrompt {
  /** Such as "Crash server 3". */
  readonly label: string;
  /** The button on a server's card. Null unless the fault affects exactly one server. */
  readonly card: { readonly sid: number; readonly label: string } | null;
}

const VERBS = { crash: 'Crash', stop: 'Stop', start: 'Start', freeze: 'Freeze', thaw: 'Resume' };

/** Returns the fault with which the step begins, or null if it begins with anything else. */
export function findFaultPrompt({ restart, scene }: LessonStep): FaultPrompt | null {
  const first = scene.find(({ kind }) => kind === 'do');
  if (restart !== null || first === undefined) return null;
  const command = parseRecordedCommand(first.text);
  switch (command?.verb) {
    case 'crash':
    case 'stop':
    case 'start':
    case 'freeze':
    case 'thaw':
      return promptFor(VERBS[command.verb], command.servers);
    case 'partition':
      return promptFor('Cut off', command.groups.toSorted((a, b) => a.length - b.length)[0] ?? []);
    case 'heal':
      return { label: 'Heal the network', card: null };
    case 'leave':
      return { label: `Crash ${command.client}`, card: null };
    default:
      return null;
  }
}

function promptFor(verb: string, servers: readonly number[]): FaultPrompt | null {
  const [sid] = servers;
  if (sid === undefined) return null;
  const card = servers.length === 1 ? { sid, label: verb } : null;
  return { label: `${verb} ${serverList(servers)}`, card };
}

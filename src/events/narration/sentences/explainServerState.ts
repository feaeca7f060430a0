/** Explains a server's state by answering a fixed set of questions, each with the latest relevant event. Pure. */

import type { Explanation } from '../../model/timeline/explainer.ts';
import { subjectOf } from '../../model/servers/serverFacts.ts';
import { readDeparture } from '../../model/timeline/departures.ts';

export interface StateAnswer {
  readonly question: string;
  readonly why: Explanation;
}

const QUESTIONS = [
  ['role', 'How did it get into this state?'],
  ['service', 'Is it serving clients?'],
  ['sync', 'How did it catch up?'],
  ['vote', 'Why did it vote that way?'],
] as const;

type Topic = (typeof QUESTIONS)[number][0];

/** Returns the answers for server `sid`. `explanations` must be in chronological order. */
export function explainServerState(
  explanations: readonly Explanation[],
  sid: number,
): readonly StateAnswer[] {
  const answers = new Map<Topic, Explanation>();
  /**
   * The event that reported the server as silent. While it is set, the answers are hidden. They
   * apply again if the server resumes.
   */
  let silence: Explanation | null = null;
  for (const why of explanations) {
    if (subjectOf(why.record) !== sid) continue;
    const { event } = why.record;
    if (event.type === 'presence') {
      silence = event.state === 'silent' || event.state === 'cutOff' ? why : null;
    }
    if (endsRole(why)) answers.clear();
    const topic = topicOf(why);
    if (topic !== null) answers.set(topic, why);
  }
  const current = silence === null ? answers : new Map([['role', silence]]);
  return QUESTIONS.flatMap(([topic, question]) => {
    const why = current.get(topic);
    return why === undefined ? [] : [{ question, why }];
  });
}

/** Whether the server exits or starts a new election, after which the earlier answers no longer apply. */
function endsRole({ record: { event } }: Explanation): boolean {
  if (event.type === 'stopped' || readDeparture(event)) return true;
  return event.type === 'state' && event.state === 'LOOKING';
}

function topicOf(why: Explanation): Topic | null {
  switch (why.record.event.type) {
    case 'presence':
      return endsRole(why) ? 'role' : null;
    case 'state':
    case 'stopped':
    case 'established':
      return 'role';
    case 'serving':
      return 'service';
    case 'syncChosen':
      return 'sync';
    case 'voteChanged':
      return 'vote';
    default:
      return null;
  }
}

/** While a rule is switched off, the headline does not assert what that rule would guarantee. */

import { expect, test } from 'vitest';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { sid } from '../../../src/core/wire/ids.ts';
import type { Caption } from '../../../src/events/narration/headline/caption.ts';
import { describeCluster } from '../../../src/events/narration/headline/describeCluster.ts';
import { Membership } from '../../../src/events/recording/membership.ts';
import { Timeline } from '../../../src/events/model/timeline/timeline.ts';
import { Playback } from '../../../src/extras/lab/playback.ts';
import {
  buildRuleExampleRun,
  getRunEndMs,
  type Rule,
  RULES,
} from '../../../src/extras/lab/rules/rules.ts';
import { eventTimes, momentAt } from './labRun.ts';

/** Every caption of the rule's example, played without the rule. `isKnown`: whether the headline knows that. */
function captionsWithout(id: Rule['id'], isKnown: boolean): readonly Caption[] {
  const rule = RULES.find((each) => each.id === id);
  if (rule === undefined) throw new Error(`there is no rule "${id}"`);
  const run = buildRuleExampleRun(rule, false);
  const records: ProbeRecord[] = [];
  new Playback(run, { record: (record) => void records.push(record), client: () => {} }).playUntil(
    getRunEndMs(run),
  );
  const timeline = new Timeline({
    self: 0,
    membership: Membership.ofCount(rule.voters),
    isLab: true,
  });
  timeline.add({ sid: sid(0), records, missedCount: 0 });
  return eventTimes(timeline).map((atMs) =>
    describeCluster({ ...momentAt(timeline, atMs), disabledRule: isKnown ? id : null }, true),
  );
}

const textOf = (captions: readonly Caption[]): string =>
  [...new Set(captions.map(({ title, detail }) => `${title} ${detail}`))].join('\n');

const NEEDS_MAJORITY = /cannot commit|will step down|no quorum|a quorum needs|waiting for \d/i;

test.each<[Rule['id'], RegExp]>([
  ['quorum', NEEDS_MAJORITY],
  ['majority', NEEDS_MAJORITY],
  ['observers', NEEDS_MAJORITY],
  ['everybody', /still a quorum|waiting for 2/],
  ['history', /log was|logs were|later epoch/],
  ['catchUp', /catching up/],
])('without the rule %s, the headline never matches %s', (id, guarantee) => {
  expect(textOf(captionsWithout(id, false))).toMatch(guarantee);
  expect(textOf(captionsWithout(id, true))).not.toMatch(guarantee);
});

test('every explanation says that the run may behave differently', () => {
  const explained = captionsWithout('flush', true).filter(({ why }) => why !== undefined);
  expect(new Set(explained.map(({ why }) => why?.includes('switched off')))).toEqual(
    new Set([true]),
  );
});

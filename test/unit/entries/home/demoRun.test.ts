/** The front page's demo works when nobody touches it. */

import { expect, it } from 'vitest';
import { Playback } from '../../../../src/extras/lab/playback.ts';
import { createDemoRun } from '../../../../src/entries/home/demoRun.ts';

it('answers every request of its client with success', () => {
  const outcomes: string[] = [];
  new Playback(createDemoRun(), {
    record: () => {},
    client(_name, event) {
      if (event.type === 'answered') outcomes.push(event.outcome.kind);
    },
  }).playUntil(1_000);
  expect(outcomes.length).toBeGreaterThan(50);
  expect(new Set(outcomes)).toEqual(new Set(['done']));
});

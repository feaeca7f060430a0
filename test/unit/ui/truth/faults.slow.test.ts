/** What the guide and the line of faults say about a fault. The transcripts in test/transcripts/faults have the other views. */

import { expect, test } from 'vitest';
import { describeStep } from '../../../../src/ui/panels/guide/hintSteps.ts';
import {
  advisesHeal,
  advisesOpening,
  advisesRestart,
} from '../../../../src/ui/snapshot/advisedAction.ts';
import { summarizeFaults } from '../../../../src/ui/views/cluster/faults.ts';
import { describeAdvice } from '../../../../src/ui/views/headline/healthMessage.ts';
import { ScriptedRoom } from './scriptedRoom.ts';
import { openRoom, recordHeadlines } from './headlines.ts';

test('a clock’s offset is given in hours', async () => {
  const room = await ScriptedRoom.open();
  await room.play('clock 3 +3600000');
  await room.play('run 500');
  expect(summarizeFaults(room.page(1).read().snapshot.room.faults)).toMatchObject([
    { text: 'Server 3 has its clock 1 hour ahead' },
  ]);
});

test('the hint asks for Heal, and not for Start, while the disk is full', async () => {
  const room = await ScriptedRoom.open();
  await room.play('disk 3 full');
  await room.write(1, 'during');
  await room.room.run(2_000);
  const view = { right: 'control', mayEdit: true, hasDemo: false, isInFrame: () => false } as const;
  const readHints = () =>
    (['return', 'succession'] as const).map(
      (step) => describeStep(step, { ...view, snapshot: room.page(1).read().snapshot })?.text,
    );
  const healFirst = 'Its disk is full. Press Heal below the diagram, and then Start on its card.';
  expect(readHints()).toEqual([healFirst, healFirst]);
  await room.play('heal');
  await room.play('run 1000');
  expect(readHints()).toEqual([
    'First create a node that it will miss. Then start it.',
    'It is not running. Press Start on its card.',
  ]);
});

test('no tab advises Heal while the majority of a partition is slow to elect', async () => {
  const room = await openRoom({ isSlow: false });
  const readers = [...room.pages.values()].map(recordHeadlines);
  Object.assign(room.room.browsers[1] ?? {}, { linkDelayMs: 1_700 });
  await room.fault(1, 'partition 2 | 1 3');
  await room.room.run(20_500);
  expect(room.page(2).read().snapshot.leader).toBeNull();
  await room.room.until(() => room.page(1).tab.isServing, 30_000);
  for (const read of readers) expect(JSON.stringify(read())).not.toContain('Heal');
});

test('the filled button is the one that the headline advises', async () => {
  const room = await ScriptedRoom.open();
  await room.play('crash 2');
  await room.play('close 3');
  await room.play('run 15000');
  const { snapshot } = room.page(1).read();
  const { advice } = snapshot.room;
  expect(describeAdvice(snapshot)?.detail).toContain('Bring server 2 back');
  expect([advisesRestart(advice, 2), advisesOpening(advice, 3), advisesHeal(advice)]).toEqual([
    true,
    false,
    false,
  ]);
});

/** The lines of a room's diagram and its observers' cards, in simulated rooms. */

import { expect, test } from 'vitest';
import type { RoomSnapshot } from '../../../../../src/ui/snapshot/roomSnapshot.ts';
import { directionIn } from '../../../../../src/ui/views/cluster/faults.ts';
import { crosses, inflate } from '../../../../../src/ui/views/cluster/geometry.ts';
import { listCardServers } from '../../../../../src/ui/views/cluster/roomLayout.ts';
import { drawnRoomLinks } from '../../../../../src/ui/views/cluster/roomLinks.ts';
import { listDrawnParts } from '../../../../../src/ui/views/cluster/strands.ts';
import { openRoom } from '../../truth/headlines.ts';
import { layOutOn, range, SCREENS } from './roomAreas.ts';

function draw(snapshot: RoomSnapshot, selectedSids: readonly number[] = []) {
  const { faults } = snapshot.room;
  const layout = layOutOn(SCREENS[0] ?? expect.fail(), listCardServers(snapshot));
  const directionOf = (from: number, to: number) => directionIn(faults, from, to);
  const links = drawnRoomLinks(layout, { ...snapshot, faults, directionOf, selectedSids });
  return links.map(({ from, to }) => `${from.sid}-${to.sid}`).sort();
}

test('an observer has one line, and the others appear when they matter', async () => {
  const room = await openRoom({ frameMs: 100, isSlow: false });
  await room.open(4);
  const page = room.page(1);
  const triangle = ['1-2', '1-3', '2-3'];
  const all = [...triangle, '1-4', '2-4', '3-4'].sort();
  expect(draw(page.read().snapshot)).toEqual([...triangle, '2-4']);
  expect(draw(page.read().snapshot, [4])).toEqual(all);
  expect(draw(page.read().snapshot, [3])).toEqual([...triangle, '2-4', '3-4']);

  await room.fault(1, 'hold 1 4');
  expect(draw(page.read().snapshot)).toEqual(all.filter((ends) => ends !== '3-4'));
  await room.fault(1, 'heal');
  await room.fault(1, 'freeze 2');
  expect(draw(page.read().snapshot)).toContain('2-4');
  await room.fault(1, 'heal');
  await room.settle();

  await room.fault(1, 'stop 2');
  await room.fault(1, 'stop 3');
  await room.room.run(3_000);
  expect(draw(page.read().snapshot)).toEqual(all);
});

test('five voters draw the leader’s lines, and all of them in an election', async () => {
  const room = await openRoom({ servers: 5 });
  const page = room.page(1);
  const leader = page.read().snapshot.leader?.sid ?? expect.fail();
  const shown = draw(page.read().snapshot);
  expect(shown.filter((ends) => ends.includes(`${leader}`))).toHaveLength(4);
  expect(shown).toHaveLength(4);
  room.close(leader);
  await room.room.run(500);
  expect(draw(page.read().snapshot)).toHaveLength(10);
});

test.each([4, 5, 6, 7])('no line between two of %i voters passes behind a third', async (count) => {
  const room = await openRoom({ servers: 7, frameMs: 5_000, isSlow: false });
  const { snapshot } = room.page(1).read();
  const voters = range(count);
  const context = {
    ...snapshot,
    faults: [],
    directionOf: () => 'open' as const,
    selectedSids: voters,
  };
  const hidden = SCREENS.flatMap((screen) => {
    const layout = layOutOn(screen, { voters, observers: [] });
    const cards = layout.servers.map((card) => ({
      ...card,
      ...inflate(card, { width: -0.1, height: -0.1 }),
    }));
    const links = drawnRoomLinks(layout, context);
    expect(links).toHaveLength((count * (count - 1)) / 2);
    const withObservers = layOutOn(screen, { voters, observers: range(4, count + 1) });
    expect(drawnRoomLinks(withObservers, context).slice(0, links.length)).toEqual(links);
    return links.flatMap((link) =>
      cards
        .filter(({ sid }) => sid !== link.from.sid && sid !== link.to.sid)
        .filter((card) => listDrawnParts(link).some((part) => crosses(part, card)))
        .map(({ sid }) => `${screen.name}: ${link.from.sid}-${link.to.sid} behind ${sid}`),
    );
  });
  expect(hidden).toEqual([]);
});

test('a crowd of dots has lines only on request', async () => {
  const room = await openRoom({ frameMs: 5_000, isSlow: false });
  for (const sid of range(9, 4)) await room.open(sid);
  const { snapshot } = room.page(1).read();
  expect(draw(snapshot)).not.toContain('2-12');
  expect(draw(snapshot)).toHaveLength(3 + 8);
  expect(draw(snapshot, [12])).toContain('2-12');
});

test('an observer’s card says that it is cut off', async () => {
  const room = await openRoom({ frameMs: 100, isSlow: false });
  await room.open(4);
  const readLine = () =>
    room
      .page(1)
      .read()
      .cards.find(({ sid }) => sid === 4)?.chipLine;
  expect(readLine()).toBeUndefined();
  await room.fault(1, 'hold 2 4');
  await room.write(1, 'missed');
  expect(readLine()).toBe('cut off');
  await room.fault(1, 'heal');
  await room.settle();
  await room.fault(1, 'slow 2 4 3000');
  await room.write(1, 'late');
  expect(readLine()).toMatch(/^\d behind$/);
});

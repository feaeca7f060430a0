import { expect, onTestFinished, test, vi } from 'vitest';
import { LinkPair } from '../../../../src/room/transport/linkPair.ts';
import { scene } from '../scene.ts';

async function openTwoTabs() {
  const { room, a, open, serve } = scene(3);
  const [staying, closing] = [await open(a), await open(a)];
  await serve(staying, closing);
  return { room, staying, closing };
}

test('a closing tab never seems cut off, even if the goodbye on its link is lost', async () => {
  const { room, staying, closing } = await openTwoTabs();
  const lost = vi.spyOn(LinkPair.prototype, 'sayGoodbye').mockImplementation(() => {});
  onTestFinished(() => lost.mockRestore());
  const { events } = staying.seated.parts;
  const before = events.records.length;
  closing.close();
  await room.run(1_000);
  const links = events.records.slice(before).filter(({ event }) => event.type === 'link');
  expect(links).toMatchObject([{ event: { state: 'down', reason: 'that tab was closed' } }]);
});

test('a closing tab signals nothing after its goodbye, which the others would have to answer', async () => {
  const { room, staying, closing } = await openTwoTabs();
  const received = vi.spyOn(staying.session.roster, 'received');
  closing.close();
  await room.run(1_000);
  expect(received.mock.calls.map(([{ message }]) => message.type)).toEqual(['goodbye']);
});

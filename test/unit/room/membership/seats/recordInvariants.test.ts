import { expect, it } from 'vitest';
import type { RoomRecord } from '../../../../../src/room/membership/seats/bindings.ts';
import { TestBrowser, TestRoom } from '../testWorld.ts';

const RECORD: RoomRecord = {
  servers: 3,
  history: { id: 'ours', isFounder: false },
  bindings: { 1: { diskId: 'disk', generation: 2, epoch: 3 } },
  held: { 1: { diskId: 'disk', accepted: true } },
  membership: { version: '300000001', voters: [1, 2], removed: [] },
};

it.each<[string, Partial<RoomRecord>]>([
  ['number of voters', { servers: 5 }],
  ['second founder', { history: { id: 'ours', isFounder: true } }],
  ['moved to another history', { history: { id: 'theirs', isFounder: false } }],
  ['as its founder', { history: { id: 'theirs', isFounder: true }, held: {} }],
  ['earlier version', { membership: { version: '0', voters: [1, 2, 3], removed: [] } }],
  ['earlier binding', { bindings: {} }],
  ['earlier binding', { bindings: { 1: { diskId: 'other', generation: 3, epoch: 2 } } }],
  ['pass for a new one', { held: { 1: { diskId: 'disk', accepted: false } } }],
])('a change that breaks an invariant is not stored: %s', async (message, change) => {
  const browser = new TestBrowser(3);
  browser.record = RECORD;
  const { ledger } = new TestRoom(3, 1).open(browser).roster;
  await expect(ledger.updateOnce((record) => ({ ...record, ...change }))).rejects.toThrow(message);
  expect(browser.record).toBe(RECORD);
});

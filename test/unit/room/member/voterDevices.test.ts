import { expect, test } from 'vitest';
import { VoterDevices } from '../../../../src/room/member/voterDevices.ts';
import { decodeEnvelope } from '../../../../src/room/membership/signalling/messages.ts';
import { stateWith } from '../memberStates.ts';

function createStore(stored: string | null = null) {
  const store = {
    writeCount: 0,
    read: () => stored,
    write(text: string) {
      stored = text;
      store.writeCount++;
    },
  };
  return store;
}

test('a later visit knows the devices that any tab has seen, and each is stored once', () => {
  const store = createStore();
  const [one, other] = [new VoterDevices(store), new VoterDevices(store)];
  for (let count = 0; count < 3; count++) one.set('a', 'iPhone');
  other.set('b', 'Node');
  const later = new VoterDevices(store);
  expect([later.get('a'), later.get('b'), store.writeCount]).toEqual(['iPhone', 'Node', 2]);
});

test('the oldest devices are forgotten, and the rest stay readable', () => {
  const store = createStore();
  const devices = new VoterDevices(store);
  for (let index = 0; index < 40; index++) devices.set(`${index}`, 'Mac');
  const later = new VoterDevices(store);
  expect([later.get('0'), later.get('39')]).toEqual([undefined, 'Mac']);
});

test.each([
  ['[{"diskId":"a","device":"iPad"}]', 'iPad'],
  ['[{"diskId":"a","device":"<b>"}]', undefined],
  ['{', undefined],
])('the stored text %s gives %s', (stored, device) => {
  expect(new VoterDevices(createStore(stored)).get('a')).toBe(device);
});

test.each([
  ['Android', 'Android'],
  ['Free prizes at example.com', undefined],
  [{}, undefined],
  [undefined, undefined],
])('a member that announces the device %j is accepted, as %s', (device, expected) => {
  const state = { ...stateWith(), device };
  const [from, to] = ['a'.repeat(32), 'b'.repeat(32)];
  const message = { type: 'state', state, answer: false };
  const decoded = decodeEnvelope(JSON.stringify({ from, to, sequence: 1, message }))?.message;
  expect(decoded?.type === 'state' && decoded.state.device).toBe(expected);
});

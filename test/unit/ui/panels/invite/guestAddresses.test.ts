/** When a changed address is named as the cause of an empty seat. */

import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { sid } from '../../../../../src/core/wire/ids.ts';
import type { Member } from '../../../../../src/room/membership/admin.ts';
import { GuestAddresses } from '../../../../../src/ui/panels/invite/guestAddresses.ts';

const [OLD, NEW] = ['https://old.example/', 'https://new.example/'];
const at = (publicUrl: string | null, lanUrl: string | null = null) => ({ publicUrl, lanUrl });
const guest = (presence: Member['presence']) => [
  { sid: sid(2), kind: 'participant', disk: 'elsewhere', presence } as const,
];

beforeEach(() => {
  const items = new Map<string, string>();
  vi.stubGlobal('localStorage', { getItem: items.get.bind(items), setItem: items.set.bind(items) });
});
afterEach(() => void vi.unstubAllGlobals());

it('is named after a reload, also if the guest stayed connected through the change', () => {
  const guests = new GuestAddresses('room');
  for (const url of [OLD, NEW]) guests.noteMembers(guest('here'), at(url));
  expect(guests.explainEmptySeats(guest('here'), at(NEW))).toBeNull();
  expect(new GuestAddresses('room').explainEmptySeats(guest('absent'), at(NEW))).toContain(
    'server 2 joined, https://old.example.',
  );
});

it('is not named while the address works or can come back, or once the seat was taken at the new one', () => {
  const guests = new GuestAddresses('room');
  guests.noteMembers(guest('here'), at(null, OLD));
  expect(guests.explainEmptySeats(guest('closed'), at(NEW, OLD))).toBeNull();
  expect(guests.explainEmptySeats(guest('closed'), at(null))).toBeNull();
  for (const presence of ['closed', 'here'] as const) guests.noteMembers(guest(presence), at(NEW));
  expect(guests.explainEmptySeats(guest('closed'), at(NEW))).toBeNull();
});

it('is named as soon as a tunnel has ended, without advice to bring its address back', () => {
  const guests = new GuestAddresses('room');
  guests.noteMembers(guest('here'), { ...at(OLD), tunnel: { state: 'connected', url: OLD } });
  expect(guests.explainEmptySeats(guest('silent'), at(null))).toMatch(
    /without their servers’ data\.$/,
  );
});

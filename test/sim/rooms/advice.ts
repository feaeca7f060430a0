/** A user who does exactly what one page says. The advice must be true, and lead to a serving room if one is possible. */

import { LEGACY_HISTORY } from '../../../src/room/membership/seats/legacyRooms.ts';
import { isSeated } from '../../../src/room/membership/signalling/messages.ts';
import type { RoomHealth } from '../../../src/ui/snapshot/roomHealth.ts';
import type { SimBrowser } from './browser.ts';
import type { SimRoom } from './room.ts';
import type { SimTab } from './tab.ts';

const MAX_STEP_COUNT = 12;
/** Long enough for a tab to notice who has gone. */
const SETTLE_MS = 12_000;

/** Returns the advice that was followed. It ends with `serving`, with `audience` if no seat is left, or with `newRoom` if the room is beyond recovery. */
export async function followAdvice(room: SimRoom, first: SimTab): Promise<string[]> {
  const followed: string[] = [];
  let tab = first;
  while (followed.length < MAX_STEP_COUNT) {
    await room.until(() => tab.latest.isServing, SETTLE_MS);
    tab = tab.latest;
    if (tab.refusal !== null) {
      if (tab.link.sid === null) return [...followed, 'audience'];
      followed.push('any free seat');
      tab = room.open(tab.browser);
      continue;
    }
    const { health } = tab;
    if (health?.kind === 'serving') return [...followed, 'serving'];
    const step =
      health === null
        ? waitForSeat(room, tab)
        : act(room, tab, health, ['openTab', 'askHost'].includes(followed.at(-1) ?? ''));
    // The last step may still be taking effect.
    const isFinal = step === 'newRoom' && followed.at(-1) === step;
    if (isFinal) {
      if (room.canRecover(tab))
        room.violations.push(`wrong advice: ${String(tab)} gives up on a room that can recover`);
      return followed;
    }
    followed.push(step);
  }
  room.violations.push(`useless advice: ${String(tab)} after ${followed.join(', ')}`);
  return followed;
}

function waitForSeat(room: SimRoom, tab: SimTab): string {
  const isAnyoneHere = room.tabs.some((other) => areInTouch(tab, other));
  if (tab.waitReason === 'nobody' && isAnyoneHere)
    room.violations.push(`wrong advice: ${String(tab)} is not alone`);
  for (const browser of room.browsers) bringBack(room, browser, [...browser.disks.keys()]);
  return room.canRecover(tab) ? `wait (${tab.waitReason})` : 'newRoom';
}

function act(room: SimRoom, tab: SimTab, health: RoomHealth, isRepeated: boolean): string {
  const { browser } = tab;
  const { bindings } = tab.session.roster.view;
  const hasDisk = (one: SimBrowser, sid: number): boolean =>
    (one.record.history?.id ?? LEGACY_HISTORY) === tab.seat?.history &&
    one.disks.has(sid) &&
    // Until its grant is confirmed, a disk has no links, and so no data.
    one.record.held[sid]?.accepted !== false &&
    one.disks.get(sid)?.meta.diskId === (bindings[sid] ?? one.record.held[sid])?.diskId;
  const tabsOf = (sids: readonly bigint[]): SimTab[] =>
    room.tabs.filter(({ sid }) => sids.includes(BigInt(sid ?? 0)));
  const check = (isTrue: boolean, claim: string): void => {
    if (!isTrue) room.violations.push(`wrong advice: ${String(tab)} says that ${claim}`);
  };
  if (health.kind === 'lostQuorum') {
    const { remedy, missingCount } = health;
    if (remedy.kind === 'resume') {
      for (const { clock } of tabsOf(remedy.sids)) clock.thaw();
      // Without Web Locks and the room server, a crashed tab looks frozen. Its user reloads it.
      for (const sid of remedy.sids.filter((each) => tabsOf([each]).length === 0))
        room.open(browser, {}, { lastSid: Number(sid) });
    } else if (remedy.kind === 'admitNewcomers') {
      void tab.session.memory.update(({ door: _closed, ...record }) => record);
    } else if (isRepeated && browser.tabs.some(({ clock }) => !clock.running)) {
      // The page says so under "Why?".
      for (const { clock } of browser.tabs) clock.thaw();
    } else for (let count = 0; count < missingCount; count++) room.open(browser);
    return remedy.kind;
  }
  if (health.kind === 'electing' && health.waitsFor !== undefined) {
    for (const other of tabsOf(health.waitsFor.sids)) room.wake(other.browser);
    // If this tab has lost the room server, a notice says so.
    room.network.setConnection(browser, 'online');
    return `wait (${health.waitsFor.kind})`;
  }
  if (health.kind !== 'lostData') return health.kind;
  const sids = health.sids.map(Number);
  if (health.cause.kind === 'wiped') return 'newRoom';
  if (health.cause.kind === 'cutOff') {
    check(!tabsOf(health.sids).every(isOnline), 'a server has lost the room server');
    for (const other of tabsOf(health.sids)) room.wake(other.browser);
    return health.cause.kind;
  }
  if (health.cause.kind === 'sharingStopped') {
    room.setSharing(browser, true);
    return health.cause.kind;
  }
  if (health.cause.kind === 'noRoomServer') {
    check(browser.connection !== 'online', 'the room server is away');
    room.network.setConnection(browser, 'online');
    return health.cause.kind;
  }
  check(!sids.some((sid) => sid in bindings && hasDisk(browser, sid)), 'its own data is elsewhere');
  const steps = room.browsers.map((owner) => {
    const own = sids.filter((sid) => hasDisk(owner, sid));
    return own.length > 0 && bringBack(room, owner, own);
  });
  return steps.includes(true) ? `reopen ${sids.join()}` : 'newRoom';
}

const isOnline = ({ browser, clock }: SimTab): boolean =>
  clock.running && browser.connection === 'online';

const areInTouch = (tab: SimTab, other: SimTab): boolean =>
  isOnline(tab) && isOnline(other) && isSeated(other.session.roster.seat);

/** Opens the plain link once for each of these disks that is not running. Returns whether there was anything to do. */
function bringBack(room: SimRoom, browser: SimBrowser, sids: readonly number[]): boolean {
  const wasAway = browser.connection !== 'online' || !browser.tabs.every(isOnline);
  room.wake(browser);
  const { held, bindings } = browser.record;
  const idle = sids.filter(
    (sid) =>
      held[sid]?.accepted === true &&
      held[sid].diskId === bindings[sid]?.diskId &&
      !browser.tabs.some((tab) => tab.sid === sid),
  );
  idle.forEach(() => room.open(browser));
  return wasAway || idle.length > 0;
}

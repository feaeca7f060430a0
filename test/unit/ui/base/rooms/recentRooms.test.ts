import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  findVisit,
  forgetRoom,
  listRecentRooms,
  rememberVisit,
} from '../../../../../src/ui/base/rooms/recentRooms.ts';
import { isViewerAddress } from '../../../../../src/ui/base/rooms/viewerAddress.ts';

const OLD_KEY = 'tabkeeper.rooms';
/** Room names and secrets are given by their first characters. */
const pad = (start: string): string => `${start.padEnd(21, '_')}A`;
const idOf = (room: string): string => `-${pad(room)}`;
const link = (room: string, rest = ''): string =>
  `https://site.example/app/#room=${idOf(room)}&servers=5&key=k${rest}`.replaceAll(
    /(?<=(?:key|vote|control)=)\w+/g,
    pad,
  );
const listUrls = (): readonly string[] => listRecentRooms().map(({ url }) => url);
const join = (url: string, lastVisitedMs = 1): boolean =>
  rememberVisit({ url, lastVisitedMs, hasJoined: true });
const open = (url: string): boolean => rememberVisit({ url, lastVisitedMs: 1, hasJoined: false });
const storeOldList = (rooms: readonly unknown[]): void =>
  localStorage.setItem(OLD_KEY, JSON.stringify({ version: 1, rooms }));

/** As in a browser, the items are the object's own properties. */
class FakeStorage {
  getItem(key: string): unknown {
    return Reflect.get(this, key) ?? null;
  }
  setItem(key: string, value: string): void {
    Reflect.set(this, key, value);
  }
  removeItem(key: string): void {
    Reflect.deleteProperty(this, key);
  }
}

function fillStorage(): void {
  vi.spyOn(FakeStorage.prototype, 'setItem').mockImplementation(() => {
    throw new DOMException('Full.', 'QuotaExceededError');
  });
}

beforeEach(() => {
  vi.stubGlobal('localStorage', new FakeStorage());
  vi.stubGlobal('sessionStorage', new FakeStorage());
});

afterEach(() => {
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

describe('the list of rooms', () => {
  it('has each room once, newest first, at an address without its secret', () => {
    join(link('a', '&control=c'), 1);
    join(link('other', '&vote=v'), 2);
    join(link('a', '&control=c'), 3);
    expect(listRecentRooms()).toEqual([
      { room: idOf('a'), url: link('a'), lastVisitedMs: 3 },
      { room: idOf('other'), url: link('other'), lastVisitedMs: 2 },
    ]);
  });

  it('keeps the link with the most rights', () => {
    join(link('a', '&vote=v'));
    join(link('a', '&control=c'));
    join(link('a', '&control=mistyped'));
    join(link('a', '&observer'));
    expect(findVisit(idOf('a'))?.url).toBe(link('a', '&control=c'));
  });

  it('replaces a link that has never had a seat, which may be mistyped', () => {
    open(link('a', '&vote=mistyped'));
    open(link('a', '&vote=v'));
    join(link('a', '&observer'));
    expect(findVisit(idOf('a'))).toMatchObject({ url: link('a', '&vote=v'), hasJoined: false });
  });

  it('does not give up a working link for one with another key', () => {
    join(link('a', '&vote=v'));
    open(link('a', 'mistyped&control=c'));
    expect(findVisit(idOf('a'))?.url).toBe(link('a', '&vote=v'));
  });

  it('never drops a room', () => {
    for (let index = 0; index < 30; index++) join(link(`r${index}`), index);
    expect(listUrls()).toHaveLength(30);
  });

  it('forgets everything about one room, and nothing about another', () => {
    join(link('a', '&control=c'));
    join(link('ab'));
    localStorage.setItem(`tabkeeper/${idOf('a')}/demo`, '1');
    sessionStorage.setItem(`tabkeeper/${idOf('a')}/sid`, '1');
    forgetRoom(idOf('a'));
    expect([...Object.keys(localStorage), ...Object.keys(sessionStorage)]).toEqual([
      `tabkeeper/${idOf('ab')}/link.1`,
    ]);
  });

  it('takes over the list of 1.12.0 with its secrets, and skips entries that are not links to rooms', () => {
    const urls = [link('a').replace('https:', 'javascript:'), 7, link('good', '&control=c')];
    storeOldList([null, { url: link('a') }, ...urls.map((url) => ({ url, lastVisitedMs: 1 }))]);
    expect(listUrls()).toEqual([link('good')]);
    expect(localStorage.getItem(OLD_KEY)).toBeNull();
    expect(findVisit(idOf('good'))).toMatchObject({
      url: link('good', '&control=c'),
      hasJoined: true,
    });
  });

  it('still has the rooms of that list if storage is too full to move them', () => {
    storeOldList([{ url: link('a', '&control=c'), lastVisitedMs: 1 }]);
    fillStorage();
    expect(listUrls()).toEqual([link('a')]);
    expect(findVisit(idOf('a'))?.url).toBe(link('a', '&control=c'));
  });

  it.each(['{', 'null', '7', '{"version":1,"rooms":7}'])(
    'ignores the stored value %s, and works again afterwards',
    (value) => {
      for (const key of [OLD_KEY, `tabkeeper/${idOf('a')}/link.1`])
        localStorage.setItem(key, value);
      expect(listUrls()).toEqual([]);
      join(link('a'));
      expect(listUrls()).toEqual([link('a')]);
    },
  );

  it('reports that storage is full or forbidden', () => {
    fillStorage();
    expect(join(link('a'))).toBe(false);
    vi.stubGlobal('localStorage', null);
    expect(join(link('a'))).toBe(false);
    expect(listUrls()).toEqual([]);
  });
});

describe('an address', () => {
  it('is watch-only unless it, this browser or the tab has a secret for its room', () => {
    expect(isViewerAddress(link('a'), {})).toBe(true);
    expect(isViewerAddress(link('a', '&vote=v'), {})).toBe(false);
    expect(isViewerAddress(link('a', '&observer'), { right: 'vote' })).toBe(false);
    expect(isViewerAddress('https://site.example/app/#new', {})).toBe(false);
    join(link('a', '&control=c'));
    expect(isViewerAddress(link('a'), {})).toBe(false);
    expect(isViewerAddress(link('a', '&observer'), {})).toBe(true);
  });
});

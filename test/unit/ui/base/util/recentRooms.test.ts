import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  forgetRoom,
  listRecentRooms,
  rememberRoom,
} from '../../../../../src/ui/base/util/recentRooms.ts';

const KEY = 'tabkeeper.rooms';
const link = (room: string, rest = ''): string =>
  `https://site.example/app/#room=${room}&servers=5&key=k${rest}`;
const listUrls = (): readonly string[] => listRecentRooms().map(({ url }) => url);

let stored: Map<string, string>;

beforeEach(() => {
  stored = new Map();
  vi.stubGlobal('localStorage', {
    getItem: (key: string) => stored.get(key) ?? null,
    setItem: (key: string, value: string) => stored.set(key, value),
    removeItem: (key: string) => stored.delete(key),
  });
});

afterEach(() => vi.unstubAllGlobals());

describe('the list of recent rooms', () => {
  it('has each room once, newest first', () => {
    rememberRoom(link('-abcdefghij'), 1);
    rememberRoom(link('other'), 2);
    rememberRoom(link('-abcdefghij'), 3);
    expect(listRecentRooms()).toEqual([
      { url: link('-abcdefghij'), name: 'abcdef', lastVisitedMs: 3 },
      { url: link('other'), name: 'other', lastVisitedMs: 2 },
    ]);
  });

  it('keeps the link with the most rights', () => {
    rememberRoom(link('a', '&vote=v'), 1);
    rememberRoom(link('a', '&control=c'), 2);
    rememberRoom(link('a', '&control=mistyped'), 3);
    rememberRoom(link('a', '&observer'), 3);
    expect(listRecentRooms()).toMatchObject([{ url: link('a', '&control=c'), lastVisitedMs: 3 }]);
  });

  it('drops the oldest room when it is full', () => {
    for (let index = 0; index < 9; index++) rememberRoom(link(`r${index}`), index);
    expect(listUrls()).toHaveLength(8);
    expect(stored.get(KEY)).not.toContain('r0');
  });

  it('removes the keys of a forgotten room, given any of its links', () => {
    rememberRoom(link('a', '&control=c'), 1);
    forgetRoom(link('a', '&observer'));
    expect(stored.size).toBe(0);
  });

  it.each(['{', 'null', '7', '{"version":1,"rooms":7}', '{"version":2,"rooms":[]}'])(
    'is empty if the stored value is %s, and works again afterwards',
    (value) => {
      stored.set(KEY, value);
      expect(listUrls()).toEqual([]);
      rememberRoom(link('a'), 1);
      expect(listUrls()).toEqual([link('a')]);
    },
  );

  it('skips entries that are not links to rooms', () => {
    const urls = ['javascript:0#room=a&servers=3&', 7, link('good')];
    const rooms = [null, { url: link('a') }, ...urls.map((url) => ({ url, lastVisitedMs: 1 }))];
    stored.set(KEY, JSON.stringify({ version: 1, rooms }));
    expect(listUrls()).toEqual([link('good')]);
  });

  it('stays empty if storage is full or forbidden', () => {
    vi.spyOn(localStorage, 'setItem').mockImplementation(() => {
      throw new DOMException('Full.', 'QuotaExceededError');
    });
    rememberRoom(link('a'), 1);
    expect(listUrls()).toEqual([]);
    vi.stubGlobal('localStorage', null);
    rememberRoom(link('a'), 1);
    expect(listUrls()).toEqual([]);
  });
});

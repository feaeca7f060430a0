/** Members that search at the same time get the same answers, and still spread over the servers. */

import { describe, expect, it } from 'vitest';
import { pickServer, ServerSearch } from '../../../../src/room/session/serverSearch.ts';
import { SimClock, SimTime } from '../../../../src/platform/sim/simClock.ts';
import { testRandom } from '../membership/testWorld.ts';
import { reportWith, stateWith } from '../memberStates.ts';

const CLIENT_COUNT = 300;

function spreadOver(clientCounts: readonly number[]): number[] {
  const random = testRandom(1);
  const servers = clientCounts.map((clientCount, index) => ({
    tab: `tab${index}`,
    sid: index,
    report: reportWith({ clientCount }),
    isNearby: false,
    view: stateWith(),
  }));
  const picked = clientCounts.map(() => 0);
  for (let count = 0; count < CLIENT_COUNT; count++) {
    const sid = pickServer(servers, new Set(), random)?.sid ?? -1;
    picked[sid] = (picked[sid] ?? 0) + 1;
  }
  return picked;
}

it.each([[[1, 2, 3]], [[2, 1, 3]]])(
  'a client ignores the servers of a second history, which answer in the order %j',
  (sids) => {
    const search = new ServerSearch(
      new SimClock(new SimTime()),
      () => {},
      () => false,
    );
    for (const sid of sids) {
      const history = { id: sid === 2 ? 'b' : 'a', isFounder: false, isOriginal: sid === 2 };
      search.heard(`tab${sid}`, {
        tab: `tab${sid}`,
        sid,
        report: null,
        isNearby: false,
        view: stateWith({ history }),
      });
    }
    expect([...search.found.keys()]).toEqual([2]);
  },
);

it('a client that has just connected waits for a busy server’s reply', () => {
  const time = new SimTime();
  const counts: number[] = [];
  const search: ServerSearch = new ServerSearch(
    new SimClock(time),
    () => {},
    () => counts.push(search.found.size) === 0,
  );
  search.start();
  search.expect(2);
  for (const sid of [1, 2]) {
    search.heard(`tab${sid}`, {
      tab: `tab${sid}`,
      sid,
      report: null,
      isNearby: false,
      view: stateWith(),
    });
    time.runFor(1_800);
  }
  expect(counts).toEqual([2]);
});

describe('members that get the same answers from the servers', () => {
  it('spread evenly even if one server has slightly fewer clients', () => {
    expect(Math.min(...spreadOver([56, 44, 50]))).toBeGreaterThan(80);
  });

  it('mostly avoid a server with far more clients', () => {
    const [full = 0, ...others] = spreadOver([120, 20, 20]);
    expect(full).toBeLessThan(60);
    expect(Math.min(...others)).toBeGreaterThan(100);
  });
});

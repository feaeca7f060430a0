import { expect, test } from 'vitest';
import type { Departure } from '../../../../src/room/membership/seats/rosterEntry.ts';
import { findLeaderContacts } from '../../../../src/room/session/leaderContacts.ts';

interface Case {
  ownState?: string;
  linkToLeader?: string;
  leadersLink?: string;
  departure?: Departure;
}

/** Server 1 has met the leader, server 2, but not server 3. */
function find({
  ownState = 'FOLLOWING',
  linkToLeader = 'up',
  leadersLink = 'up',
  departure,
}: Case) {
  const leader = {
    admitted: true,
    heardMs: 0,
    state: { report: { state: 'LEADING', serving: true } },
  };
  const roster = {
    seat: { kind: 'holding', sid: 1 },
    report: { state: ownState },
    members: new Map([['leader', leader]]),
    holderOf: () => null,
  };
  const reported = [
    { peer: 1, state: 'up' },
    { peer: 3, state: leadersLink },
  ];
  const links = { linkTo: () => ({ state: linkToLeader }), extrasOf: () => ({ links: reported }) };
  const departures = new Map(departure && [[3, departure]]);
  return [...findLeaderContacts({ roster, links, departures } as never)];
}

test.each<Case>([{}, { departure: 'cutOff' }])('the leader’s link counts with %j', (given) => {
  expect(find(given)).toEqual([[3, 'following']]);
});

test.each<[string, Case]>([
  ['this tab has seen the voter close', { departure: 'closed' }],
  ['that link has fallen silent', { leadersLink: 'silent' }],
  ['this tab does not hear the leader', { linkToLeader: 'silent' }],
  ['this tab’s own server leads', { ownState: 'LEADING' }],
])('the leader’s link does not count if %s', (_, given) => {
  expect(find(given)).toEqual([]);
});

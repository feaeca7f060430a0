/** The text about an ephemeral znode's session: the server that holds it now, or that this is unknown. */

import { SvelteMap } from 'svelte/reactivity';
import { expect, test } from 'vitest';
import { page } from 'vitest/browser';
import type { Member } from '../../src/room/membership/admin.ts';
import type { HolderReply } from '../../src/ui/state/roomSessions.ts';
import type { Holder } from '../../src/ui/state/sessionHolders.ts';
import OwnerText from '../../src/ui/panels/data/editor/OwnerText.svelte';
import { sessionId, sid } from '../../src/core/wire/ids.ts';
import { SessionOwners } from '../../src/ui/state/sessionOwners.ts';
import { show } from './harness/shown.svelte.ts';

/** Opened at server 2. */
const SESSION = sessionId(0x0200_0000_0000_0007n);
const text = page.getByTestId('owner');

const withSecond = (presence: Member['presence']): readonly Member[] =>
  [1, 2, 3].map((number) => ({
    sid: sid(number),
    kind: 'participant',
    isSelf: number === 1,
    disk: 'here',
    presence: number === 2 ? presence : 'here',
    state: 'FOLLOWING',
    serving: true,
    zxid: null,
    loggedZxid: null,
    epoch: null,
    clientCount: 0,
    link: number === 1 ? null : { state: 'up', via: 'webrtc' },
  }));

const never = new Promise<HolderReply>(() => {});

/** `report` stands in for the servers' events, and `servers.answer` for their reply to a query. */
function showOwner(ownSession = sessionId(0n)) {
  const reported = new SvelteMap<bigint, Holder>();
  const servers: { answer: HolderReply | null } = { answer: null };
  const { change } = show(OwnerText, {
    owner: SESSION,
    members: withSecond('here'),
    ownSession,
    sessions: {
      owners: new SessionOwners(),
      holderOf: (session: bigint) => reported.get(session) ?? null,
      ask: () => (servers.answer === null ? never : Promise.resolve(servers.answer)),
      endings: [],
      endingOf: () => undefined,
    },
  });
  return { servers, change, report: (holder: Holder) => void reported.set(SESSION, holder) };
}

test('the text names the server that holds the session, and follows it to the next', async () => {
  const { report } = showOwner();
  report({ kind: 'held', sid: 2n });
  await expect
    .element(text)
    .toMatchTextContent('session 0x200000000000007. It is connected to server 2.');
  report({ kind: 'held', sid: 3n });
  await expect.element(text).toMatchTextContent('started on server 2 and has moved to server 3.');
  await expect.element(text.getByRole('button', { name: 'server 3' })).toBeVisible();
  report({ kind: 'held', sid: 1n });
  await expect.element(text).toMatchTextContent('has moved to server 1.');
  report({ kind: 'ended' });
  await expect.element(text).toMatchTextContent('That session has ended.');
});

test('the text says when the session is this page’s own', async () => {
  const { report } = showOwner(SESSION);
  report({ kind: 'held', sid: 1n });
  await expect.element(text).toMatchTextContent('belongs to this tab’s session');
});

test('the text asks the servers when no event names the holder', async () => {
  const { servers, change } = showOwner();
  await expect.element(text).toMatchTextContent('It started on server 2.');
  servers.answer = { kind: 'unknown' };
  change({ members: withSecond('silent') });
  await expect
    .element(text)
    .toMatchTextContent('It started on server 2. Its current server is unknown.');
  servers.answer = { kind: 'held', sid: 3n };
  change({ members: withSecond('here') });
  await expect.element(text).toMatchTextContent('started on server 2 and has moved to server 3.');
});

test('the text shows no holder when the server has gone, and a new one when the client comes back', async () => {
  const { servers, report, change } = showOwner();
  report({ kind: 'held', sid: 2n });
  await expect.element(text).toMatchTextContent('is connected to server 2.');
  change({ members: withSecond('closed') });
  await expect.element(text).toMatchTextContent('last connected to server 2.');
  servers.answer = { kind: 'nowhere' };
  report({ kind: 'away', sid: 2n });
  await expect.element(text).toMatchTextContent('Its client is disconnected');
  report({ kind: 'held', sid: 3n });
  await expect.element(text).toMatchTextContent('moved to server 3');
});

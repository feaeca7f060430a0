/** The text about an ephemeral node's session: the server that holds it now, or that this is unknown. */

import { SvelteMap } from 'svelte/reactivity';
import { expect, test } from 'vitest';
import { page } from 'vitest/browser';
import type { Member } from '../../src/room/membership/admin.ts';
import type { Answer } from '../../src/ui/state/roomSessions.ts';
import type { Holder } from '../../src/ui/state/sessionHolders.ts';
import OwnerText from '../../src/ui/tree/OwnerText.svelte';
import { sessionId, sid } from '../../src/core/wire/ids.ts';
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

const never = new Promise<Answer>(() => {});

/** `told` supplies the servers' events, and `answer` their reply, if there is one yet. */
function showOwner(ownSession = sessionId(0n)) {
  const told = new SvelteMap<bigint, Holder>();
  const servers: { answer: Answer | null } = { answer: null };
  const { change } = show(OwnerText, {
    owner: SESSION,
    members: withSecond('here'),
    ownSession,
    sessions: {
      holderOf: (session: bigint) => told.get(session) ?? null,
      ask: () => (servers.answer === null ? never : Promise.resolve(servers.answer)),
      endings: [],
      endingOf: () => undefined,
    },
  });
  return { servers, change, tell: (holder: Holder) => void told.set(SESSION, holder) };
}

test('the text names the server that holds the session, and follows it to the next', async () => {
  const { tell } = showOwner();
  tell({ kind: 'held', sid: 2n });
  await expect.element(text).toHaveTextContent('session 0x200000000000007, held by server 2.');
  tell({ kind: 'held', sid: 3n });
  await expect.element(text).toHaveTextContent('held by server 3 and opened at server 2.');
  await expect.element(text.getByRole('button', { name: 'server 3' })).toBeVisible();
  tell({ kind: 'held', sid: 1n });
  await expect.element(text).toHaveTextContent('held by this tab’s server and opened at server 2.');
  tell({ kind: 'ended' });
  await expect.element(text).toHaveTextContent('which has ended.');
});

test('the text says when the session is this page’s own', async () => {
  const { tell } = showOwner(SESSION);
  tell({ kind: 'held', sid: 1n });
  await expect.element(text).toHaveTextContent('held by this tab’s server for this very page');
});

test('the text asks the servers when no event names the holder', async () => {
  const { servers, change } = showOwner();
  await expect.element(text).toHaveTextContent('opened at server 2.');
  servers.answer = { kind: 'unknown' };
  change({ members: withSecond('silent') });
  await expect
    .element(text)
    .toHaveTextContent('opened at server 2. Which server holds it now is not known here.');
  servers.answer = { kind: 'held', sid: 3n };
  change({ members: withSecond('here') });
  await expect.element(text).toHaveTextContent('held by server 3 and opened at server 2.');
});

test('the text shows no holder when the server has gone, and a new one when the client comes back', async () => {
  const { servers, tell, change } = showOwner();
  tell({ kind: 'held', sid: 2n });
  await expect.element(text).toHaveTextContent('held by server 2.');
  change({ members: withSecond('closed') });
  await expect.element(text).toHaveTextContent('last held by server 2.');
  servers.answer = { kind: 'nowhere' };
  tell({ kind: 'away', sid: 2n });
  await expect.element(text).toHaveTextContent('which no server holds now.');
  tell({ kind: 'held', sid: 3n });
  await expect.element(text).toHaveTextContent('held by server 3');
});

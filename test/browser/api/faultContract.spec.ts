/**
 * Runs some of the fault scripts in real tabs. The unit tests run all of them in a room of
 * processes.
 */

import { setTimeout as elapse } from 'node:timers/promises';
import type { Page } from '@playwright/test';
import type { TabEnsemble } from '../../../src/testing/playwright/tabEnsemble.ts';
import {
  type ClientEvent,
  type ObservedClient,
  type Platform,
  runScript,
  type Write,
} from '../../unit/faults/contract/runScript.ts';
import { scriptsFor } from '../../unit/faults/contract/scripts.ts';
import { test } from '../harness/servers.ts';
import { REQUESTED_SESSIONS } from '../harness/sessions.ts';
import { shareEnsemble } from '../harness/sharedRoom.ts';

const ensemble = shareEnsemble({ ui: false, settings: REQUESTED_SESSIONS });

for (const script of scriptsFor('room').filter(({ inTabs }) => inTabs === true)) {
  test(script.title, async () => {
    await runScript(script, await platformOf(ensemble()));
  });
}

async function platformOf(room: TabEnsemble): Promise<Platform> {
  return {
    name: 'room',
    leader: room.id(await room.leader()),
    fault: (line) => room.fault(line).then(() => null, String),
    tabs: { close: (server) => room.closeTab(server), reopen: (server) => room.restart(server) },
    write: (server, limitMs) => timedWrite(room.tab(server), limitMs),
    connect: (server) => observeClient(room.tab(server)),
    elapse,
  };
}

const timedWrite = (tab: Page, limitMs: number): Promise<Write | null> =>
  tab.evaluate((ms) => {
    if (globalThis.tabkeeper === undefined) throw new Error('this tab has no seat yet');
    const startMs = performance.now();
    const written = globalThis.tabkeeper.client.create2('/write-', '', { mode: 2 }).then(
      ({ stat }) => ({
        tookMs: performance.now() - startMs,
        clockAheadMs: Number(stat.ctime) - Date.now(),
      }),
      () => null,
    );
    return Promise.race([written, new Promise<null>((resolve) => setTimeout(resolve, ms, null))]);
  }, limitMs);

async function observeClient(tab: Page): Promise<ObservedClient> {
  const observed = await tab.evaluateHandle(async () => {
    if (globalThis.tabkeeper === undefined) throw new Error('this tab has no seat yet');
    const { client } = globalThis.tabkeeper;
    await client.connected();
    const events: ClientEvent[] = [];
    client.on('state', (state) => {
      if (state === 'connected' || state === 'disconnected' || state === 'expired') {
        events.push(state);
      }
    });
    return { name: String(client.sessionId), events };
  });
  return {
    name: await observed.evaluate(({ name }) => name),
    events: () => observed.evaluate(({ events }) => events),
  };
}

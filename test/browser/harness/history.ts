/** The report that a room's test would get if it failed now, with all steps. */

import assert from 'node:assert/strict';
import { roomsByOwner } from '../../../src/testing/playwright/roomTabs.ts';
import type { TabEnsemble } from '../../../src/testing/playwright/tabEnsemble.ts';
import { clientsByRoom } from '../../../src/testing/playwright/testClients.ts';
import { reportClients } from '../../../src/testing/shared/clientReport.ts';

export async function readHistory(ensemble: TabEnsemble): Promise<string> {
  const clients = clientsByRoom.get(roomsByOwner.get(ensemble) ?? assert.fail()) ?? assert.fail();
  return reportClients(await clients.record('now')).fullText;
}

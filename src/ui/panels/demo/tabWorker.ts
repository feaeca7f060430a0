/** The part of the demo that every voter's tab loads, even one without a user interface. */

import type { RoomTab } from '../../../platform/browser/roomTab.ts';
import type { Participant } from '../../../room/demo/participant.ts';
import { startWorker } from '../../../room/demo/workerHost.ts';
import { openAcknowledgementStore } from './acknowledgementStore.ts';
import { RoamingClients } from './roamingClients.ts';

export function startTabWorker(server: RoomTab, changed: () => void): Participant {
  const clients = new RoamingClients(server);
  const { clock } = server.clients.clientWorld;
  return startWorker({
    clock,
    home: server.sid,
    acknowledgements: openAcknowledgementStore(server.room),
    open: () => clients.open(),
    server: () => clients.sid,
    leadsOthers: () =>
      server.status().state === 'LEADING' &&
      server
        .members()
        .some(
          ({ isSelf, kind, presence }) => !isSelf && kind === 'participant' && presence === 'here',
        ),
    changed,
  });
}

/**
 * The lab's state with the Worker's code running in the page, for testing a component against a
 * whole ensemble.
 */

import { expose } from 'comlink';
import { LabHost } from '../../../src/extras/lab/labHost.ts';
import { LabTasks } from '../../../src/extras/lab/labTasks.ts';
import type { Run } from '../../../src/inspect/runs/run.ts';
import LabPage from '../../../src/extras/lab/pages/lab/LabPage.svelte';
import { LabSession } from '../../../src/extras/lab/pages/lab/labSession.svelte.ts';
import { type LabPort, LabState } from '../../../src/extras/lab/pages/lab/labState.svelte.ts';
import { RunStore, type Storages } from '../../../src/extras/lab/pages/lab/saved/runStore.ts';
import { OwnWorker } from '../../../src/ui/base/scheduling/ownWorker.ts';
import { show } from './shown.svelte.ts';

const defer = (task: () => void): void => void setTimeout(task);

export function playedLab(run?: Run | null): LabState {
  const port: LabPort = {
    postMessage: (request) => defer(() => host.handle(request)),
    onmessage: null,
  };
  const host = new LabHost(
    (data) => port.onmessage?.(new MessageEvent('message', { data })),
    defer,
  );
  return new LabState(port, run);
}

/** Serves `tasks` over a real channel, as a Worker would. */
export function workerInPage(tasks: Partial<LabTasks>): OwnWorker<LabTasks> {
  const { port1, port2 } = new MessageChannel();
  expose(tasks, port1);
  return new OwnWorker(() =>
    Object.assign(port2, { onerror: null, terminate: () => port2.close() }),
  );
}

/** A session that has not been started. */
export const playedSession = (storages: Storages | null = null): LabSession =>
  new LabSession(playedLab(null), new RunStore(storages));

/** Shows the Lab page. `tasks` does the work of its background Workers. */
export function showLabPage(session: LabSession, tasks = () => new LabTasks(defer)): void {
  const startWorker = () => workerInPage(tasks());
  show(LabPage, { session, startWorker, onabandon: () => {} });
}

/** Shows the Lab page with a new run of three servers, playing. */
export async function showLab(tasks?: () => LabTasks): Promise<LabState> {
  const session = playedSession();
  showLabPage(session, tasks);
  await session.start(null);
  return session.lab;
}

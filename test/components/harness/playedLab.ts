/**
 * The lab's state with the Worker's code running in the page, for testing a component against a
 * whole ensemble.
 */

import { expose } from 'comlink';
import { LabHost } from '../../../src/lab/labHost.ts';
import { LabTasks } from '../../../src/lab/labTasks.ts';
import { type LabPort, LabState } from '../../../src/ui/lab/labState.svelte.ts';
import { WhatIfState } from '../../../src/ui/lab/whatif/whatIfState.svelte.ts';
import { OwnWorker } from '../../../src/ui/scheduling/ownWorker.ts';

const defer = (task: () => void): void => void setTimeout(task);

export function playedLab(): LabState {
  const line: LabPort = {
    postMessage: (request) => defer(() => host.handle(request)),
    onmessage: null,
  };
  const host = new LabHost(
    (data) => line.onmessage?.(new MessageEvent('message', { data })),
    defer,
  );
  return new LabState(line);
}

/** Serves `tasks` over a real channel, as a Worker would. */
export function workerInPage(tasks: Partial<LabTasks>): OwnWorker<LabTasks> {
  const { port1, port2 } = new MessageChannel();
  expose(tasks, port1);
  return new OwnWorker(() =>
    Object.assign(port2, { onerror: null, terminate: () => port2.close() }),
  );
}

export const playedFutures = (): WhatIfState =>
  new WhatIfState(() => workerInPage(new LabTasks(defer)));

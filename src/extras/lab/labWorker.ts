/**
 * Entry point of the lab's Workers. The page starts one Worker to play the run on screen (see `labMessages.ts` for the
 * messages), and others to run {@link LabTasks}.
 */

import { expose } from 'comlink';
import { LabHost } from './labHost.ts';
import type { LabRequest } from './labMessages.ts';
import { LabTasks } from './labTasks.ts';

const channel = new MessageChannel();
const deferred: (() => void)[] = [];
channel.port1.onmessage = () => deferred.shift()?.();

/**
 * Defers a task by posting a message, so that it runs after the page's queued requests. A timer would add several
 * milliseconds.
 */
const defer = (task: () => void): void => {
  deferred.push(task);
  channel.port2.postMessage(null);
};

// Both listeners get every message, and each ignores the other's types.
const host = new LabHost((reply) => self.postMessage(reply), defer);
self.onmessage = ({ data }: MessageEvent<LabRequest>) => host.handle(data);
expose(new LabTasks(defer));

/** A pipe with both ends in this process. */

import type { Clock } from '../../core/ports/clock.ts';
import type { Pipe, PipeHandler } from './pipe.ts';

/** `accept` gets the other end. Messages are delivered asynchronously, as on any other pipe. */
export function loopback(
  clock: Pick<Clock, 'soon'>,
  handler: PipeHandler,
  accept: (pipe: Pipe) => PipeHandler,
): Pipe {
  let isOpen = true;
  const endTo = (to: () => PipeHandler): Pipe => ({
    send: (message) => void clock.soon(() => isOpen && to().message(message)),
    close: () =>
      void clock.soon(() => {
        if (!isOpen) return;
        isOpen = false;
        to().closed('the other side closed the connection');
      }),
  });
  const other = accept(endTo(() => handler));
  return endTo(() => other);
}

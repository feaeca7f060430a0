/** The interface through which a server's dialog reads that server's internal queues. */

import type { ServerInside } from '../../../core/ports/inside.ts';

/** Reads the queues of servers while a server's dialog is open. */
export interface InsideReader {
  canRead(sid: number): boolean;
  /** Resolves to null if the server is not running. */
  read(sid: number): Promise<ServerInside | null>;
  /** Called when the dialog closes. */
  stop?(): void;
}

/** The room server's stream relay under virtual time. It follows the rules of `src/roomServer/streamRelay.ts`. */

import type { SimClock } from '../../../src/platform/sim/simClock.ts';
import type {
  OpenRelaySocket,
  RelaySocketHandler,
} from '../../../src/room/transport/relaySocket.ts';
import type { Wire } from './wire.ts';

interface End {
  readonly clock: SimClock;
  notify(call: (handler: RelaySocketHandler) => void): void;
}

export class SimRelay {
  /** The ends that have arrived, by link id. */
  readonly links = new Map<string, End[]>();

  /** For the tab with that clock. `makeWire` makes one direction of a WebSocket. */
  opener(clock: SimClock, makeWire: () => Wire, isReachable: () => boolean): OpenRelaySocket {
    return (id, handler) => {
      const [up, down] = [makeWire(), makeWire()];
      let isClosed = false;
      const end: End = {
        clock,
        notify: (call) => down.carry(() => isClosed || call(handler), clock),
      };
      up.carry(() => {
        if (!isReachable())
          return end.notify((own) => own.closed('the room server cannot be reached'));
        const ends = [...(this.links.get(id) ?? []), end];
        this.links.set(id, ends);
        if (ends.length === 2) for (const each of ends) each.notify((own) => own.joined());
      });
      const findOther = () => this.links.get(id)?.find((other) => other !== end);
      return {
        bufferedBytes: 0,
        send: (bytes) => up.carry(() => findOther()?.notify((other) => other.message(bytes))),
        close: () => {
          isClosed = true;
          up.carry(() => this.#close(id));
        },
      };
    };
  }

  /** Closes the links of the tab with that clock, or else all links. */
  disconnect(clock?: SimClock): void {
    for (const id of this.#listLinks(clock)) this.#close(id);
  }

  /** Like a lost network: nothing passes from now on, and no end is notified. */
  silence(clock?: SimClock): void {
    for (const id of this.#listLinks(clock)) this.links.delete(id);
  }

  #listLinks(clock: SimClock | undefined): string[] {
    return [...this.links].flatMap(([id, ends]) =>
      ends.some((end) => end.clock === (clock ?? end.clock)) ? id : [],
    );
  }

  #close(id: string): void {
    for (const end of this.links.get(id) ?? [])
      end.notify((own) => own.closed('the other end has left'));
    this.links.delete(id);
  }
}

/** The entries of the replay menu that make a server catch up. */

import { errorMessage } from '../../../core/base/errors.ts';
import type { TabServer } from '../../../platform/browser/tabServer.ts';
import type { MenuItem } from '../../base/design/menuItems.ts';
import type { RoomSnapshot } from '../../snapshot/clusterSnapshot.ts';
import type { Announcement } from '../../views/headline/announcement.svelte.ts';
import { chooseLearner, type Method, METHODS, SUMMARIES } from './catchUpPlan.ts';

interface Room {
  readonly server: TabServer;
  readonly snapshot: RoomSnapshot;
}

interface Page {
  readonly announcement: Announcement;
  hasDemo(): boolean;
  ondropped(path: string): void;
}

export class CatchUpState {
  readonly #room: Room;
  readonly #page: Page;
  #isRunning = $state(false);

  readonly menuItems: readonly MenuItem[] = $derived.by(() =>
    this.#room.server.right === 'control' && this.#room.snapshot.room.status.epoch > 0n
      ? [
          'separator',
          {
            heading: 'Make a server catch up',
            items: METHODS.map((method) => this.#toItem(method)),
          },
        ]
      : [],
  );

  constructor(room: Room, page: Page) {
    this.#room = room;
    this.#page = page;
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  #toItem(method: Method): MenuItem {
    const learner = this.#isRunning
      ? 'One is under way.'
      : chooseLearner(method, this.#room.snapshot, this.#page.hasDemo());
    const isDisabled = typeof learner === 'string';
    return {
      label: `By ${method}`,
      description: isDisabled ? learner : SUMMARIES[method],
      isDisabled,
      testid: `catch-up-${method.toLowerCase()}`,
      onselect: () => void (isDisabled || this.#run(method, learner.sid)),
    };
  }

  async #run(method: Method, learner: number): Promise<void> {
    const { server } = this.#room;
    const { announcement } = this.#page;
    this.#isRunning = true;
    try {
      const { stageCatchUp } = await import('./stageCatchUp.ts');
      const { title, detail, droppedPath } = await stageCatchUp(method, learner, {
        clientWorld: server.clients.clientWorld,
        snapshot: () => this.#room.snapshot,
        fault: (line, durationMs) => server.roomControl.fault(line, durationMs),
        tell: (step) => announcement.tell(step, 'step'),
      });
      announcement.tell({ title, detail }, 'result');
      if (droppedPath !== undefined) this.#page.ondropped(droppedPath);
    } catch (error) {
      const title = `The ${method} did not happen.`;
      announcement.tell({ title, detail: errorMessage(error), tone: 'danger' }, 'result');
    }
    this.#isRunning = false;
  }
}

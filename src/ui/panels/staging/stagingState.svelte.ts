/** The entries of the replay menu that stage an election or a catch-up. */

import { errorMessage } from '../../../core/base/errors.ts';
import type { RoomTab } from '../../../platform/browser/roomTab.ts';
import type { MenuItem } from '../../base/design/menuItems.ts';
import type { RoomSnapshot } from '../../snapshot/roomSnapshot.ts';
import type { OwnAction, StagedScene } from '../../../events/model/index.ts';
import { METHODS, type Plan, planScene, SUMMARIES } from './stagingPlan.ts';
import { loadPart } from '../../base/util/loadPart.ts';

interface Room {
  readonly server: RoomTab;
  readonly snapshot: RoomSnapshot;
  setAction(action: OwnAction | null): void;
}

interface Page {
  hasDemo(): boolean;
  ondropped(path: string): void;
}

export class StagingState {
  readonly #room: Room;
  readonly #page: Page;
  #isRunning = $state(false);

  readonly menuItems: readonly MenuItem[] = $derived.by(() =>
    this.#room.server.right === 'control' && this.#room.snapshot.room.status.epoch > 0n
      ? [
          'separator',
          {
            heading: 'Stage an election',
            items: [this.#toItem('election', 'The newest log wins', 'stage-election')],
          },
          {
            heading: 'Make a server catch up',
            items: METHODS.map((method) =>
              this.#toItem(method, `By ${method}`, `catch-up-${method.toLowerCase()}`),
            ),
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

  /** Does nothing if the room cannot show the scene now. */
  async stage(scene: StagedScene): Promise<void> {
    const plan = this.#plan(scene);
    if (typeof plan === 'string') return;
    const { server } = this.#room;
    this.#isRunning = true;
    try {
      const { stageScene } = await loadPart('its steps', () => import('./stageScene.ts'), {
        isAction: true,
      });
      const droppedPath = await stageScene(plan, {
        clientWorld: server.clients.clientWorld,
        control: server.roomControl,
        snapshot: () => this.#room.snapshot,
        setAction: (action) => this.#room.setAction(action),
      });
      if (droppedPath !== null) this.#page.ondropped(droppedPath);
    } catch (error) {
      this.#room.setAction({ kind: 'stagingFailed', scene, reason: errorMessage(error) });
    }
    this.#isRunning = false;
  }

  #plan(scene: StagedScene): Plan | string {
    return this.#isRunning
      ? 'One is under way.'
      : planScene(scene, this.#room.snapshot, this.#page.hasDemo());
  }

  #toItem(scene: StagedScene, label: string, testid: string): MenuItem {
    const plan = this.#plan(scene);
    const isDisabled = typeof plan === 'string';
    return {
      label,
      description: isDisabled ? plan : SUMMARIES[scene],
      isDisabled,
      testid,
      onselect: () => void this.stage(scene),
    };
  }
}

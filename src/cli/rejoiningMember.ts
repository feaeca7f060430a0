/**
 * A {@link RoomMember} that takes another seat when it loses an observer's, as a tab does by reloading. Observers take
 * unused seats without a grant, so two of them can take the same one if they do not hear each other.
 */

import { errorMessage } from '../core/base/errors.ts';
import type { Invitation } from '../platform/node/room/invitation.ts';
import { RoomMember, type RoomMemberHandler } from '../platform/node/room/roomMember.ts';

export class RejoiningMember {
  readonly #invitation: Invitation;
  readonly #folder: string;
  readonly #handler: RoomMemberHandler;
  #member: RoomMember;
  /** Set from when the current member starts to leave. */
  #leaving: Promise<void> | null = null;
  #hasLeft = false;

  /** @throws Error with a message for the user if the directory cannot be used */
  constructor(invitation: Invitation, folder: string, handler: RoomMemberHandler) {
    this.#invitation = invitation;
    this.#folder = folder;
    this.#handler = handler;
    this.#member = this.#open();
  }

  /** @throws Error with a message for the user */
  async join(needsNewSeat = false): Promise<void> {
    const sid = await this.#member.join(needsNewSeat);
    this.#handler.log('INFO', `Joined as server ${sid}, with its data in ${this.#folder}.`);
  }

  leave(): Promise<void> {
    this.#hasLeft = true;
    return (this.#leaving ??= this.#member.leave());
  }

  #open(): RoomMember {
    const lostObserverSeat = (): void => {
      this.#rejoin().catch((error: unknown) => {
        // Leaving ends a wait for a seat with an error.
        if (!this.#hasLeft) this.#handler.failed(errorMessage(error));
      });
    };
    return new RoomMember(this.#invitation, this.#folder, { ...this.#handler, lostObserverSeat });
  }

  async #rejoin(): Promise<void> {
    this.#handler.log('INFO', 'Another member has this observer’s seat. Taking another one.');
    await (this.#leaving ??= this.#member.leave());
    if (this.#hasLeft) return;
    this.#member = this.#open();
    this.#leaving = null;
    await this.join(true);
  }
}

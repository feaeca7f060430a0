/** The state of the room page, kept current from the `Admin` port. */

import type { Admin, Member, TabServerStatus } from '../../room/membership/admin.ts';
import type { pacedDrawing } from '../scheduling/pacedDrawing.ts';
import { type Standing, standingOf } from './standing.ts';

export class RoomState {
  status: TabServerStatus;
  members: readonly Member[];
  readonly standing: Standing = $derived.by(() =>
    standingOf(this.status, this.members, this.#admin.right !== 'watch'),
  );

  readonly #admin: Admin;

  constructor(admin: Admin) {
    this.#admin = admin;
    this.status = $state.raw(admin.status());
    this.members = $state.raw(admin.members());
  }

  /** Starts to listen. Returns a function that stops it. */
  listen(): () => void {
    return this.#admin.onChange(() => this.#changed());
  }

  /** From now on, `paced` decides when a change is drawn. Its code loads with the live views, after the servers. */
  pace(paced: typeof pacedDrawing): void {
    this.#changed = paced(
      () => [this.status, this.members],
      () => [this.#admin.status(), this.#admin.members()],
      this.#draw,
    );
  }

  readonly #draw = (): void => {
    this.status = this.#admin.status();
    this.members = this.#admin.members();
  };

  #changed = this.#draw;
}

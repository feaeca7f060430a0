/** Builds the state that this tab reports to the others, and sends it to all of them when it changes. */

import { hasStalePeer } from './admission.ts';
import { filterBindings } from './bindings.ts';
import type {
  Application,
  MemberState,
  RoomMessage,
  Seat,
  ServerReport,
  TabId,
} from '../signalling/messages.ts';
import type { RosterView } from './rosterView.ts';
import type { VotingRight } from '../invites/votingRight.ts';

export class Announcer {
  report: ServerReport | null = null;
  /** See {@link MemberState.startRank}. */
  startRank: number | undefined;
  readonly #view: () => RosterView;
  readonly #right: VotingRight;
  readonly #send: (to: TabId, message: RoomMessage) => void;
  #seat: Seat = { kind: 'none' };
  #proof: string | undefined;
  #application: Application | undefined;
  /** Our state as last announced, without the report. */
  #announced = '';
  /** What it was built from. Comparing these first saves building it for every message that arrives. */
  #sources: readonly unknown[] = [];

  constructor(
    view: () => RosterView,
    right: VotingRight,
    send: (to: TabId, message: RoomMessage) => void,
  ) {
    this.#view = view;
    this.#right = right;
    this.#send = send;
  }

  get seat(): Seat {
    return this.#seat;
  }

  setSeat(seat: Seat, application?: Application): void {
    this.#seat = seat;
    this.#proof = this.#right.proofFor(this.#view().tab, seat);
    this.#application = application;
  }

  get state(): MemberState {
    const view = this.#view();
    const { servers, history, membership, voters, storedBindings } = view;
    return {
      servers,
      history,
      membership,
      seat: this.#seat,
      report: this.report,
      proof: this.#proof,
      boundVoters: voters.filter((sid) => sid in storedBindings),
      canReconfigure: true,
      bindings: filterBindings(
        storedBindings,
        (sid, { epoch }) => epoch !== undefined || sid <= servers || voters.includes(sid),
      ),
      application: this.#application,
      hasStalePeer: hasStalePeer(view),
      startRank: this.startRank,
    };
  }

  /** `answer` asks for that tab's state in return. */
  sendTo(tab: TabId, answer: boolean): void {
    this.#send(tab, { type: 'state', state: this.state, answer });
  }

  broadcast(): void {
    const { state } = this;
    for (const { tab } of this.#view().members)
      this.#send(tab, { type: 'state', state, answer: false });
  }

  broadcastIfChanged(): void {
    const view = this.#view();
    const sources = [
      view.history,
      view.storedBindings,
      view.seat,
      view.membership,
      hasStalePeer(view),
    ];
    if (sources.every((source, index) => source === this.#sources[index])) return;
    this.#sources = sources;
    const announced = JSON.stringify({ ...this.state, report: null });
    if (announced === this.#announced) return;
    this.#announced = announced;
    this.broadcast();
  }
}

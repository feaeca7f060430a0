/** Builds the state that this tab reports to the others, and sends it to all of them when it changes. */

import { filterBindings } from './bindings.ts';
import type {
  Application,
  MemberState,
  RoomMessage,
  Seat,
  ServerReport,
  TabId,
} from '../signalling/messages.ts';
import type { Roster } from './roster.ts';
import type { VotingRight } from '../invites/votingRight.ts';

export class Announcer {
  report: ServerReport | null = null;
  /** See {@link MemberState.startRank}. */
  startRank: number | undefined;
  readonly #roster: Roster;
  readonly #right: VotingRight;
  readonly #send: (to: TabId, message: RoomMessage) => void;
  #seat: Seat = { kind: 'none' };
  #proof: string | undefined;
  #application: Application | undefined;
  /** Our state as last announced, without the report. */
  #announced = '';
  /** What it was built from. Comparing these first saves building it for every message that arrives. */
  #sources: readonly unknown[] = [];

  constructor(roster: Roster, right: VotingRight, send: (to: TabId, message: RoomMessage) => void) {
    this.#roster = roster;
    this.#right = right;
    this.#send = send;
  }

  get seat(): Seat {
    return this.#seat;
  }

  setSeat(seat: Seat, application?: Application): void {
    this.#seat = seat;
    this.#proof = this.#right.proofFor(this.#roster.tab, seat);
    this.#application = application;
  }

  get state(): MemberState {
    const { ledger, voters, admission, view } = this.#roster;
    const { servers, membership } = view;
    return {
      servers,
      history: ledger.history,
      membership,
      seat: this.#seat,
      report: this.report,
      proof: this.#proof,
      boundVoters: voters.sids.filter((sid) => sid in ledger.storedBindings),
      canReconfigure: true,
      bindings: filterBindings(
        ledger.storedBindings,
        (sid, { epoch }) => epoch !== undefined || sid <= servers || voters.has(sid),
      ),
      application: this.#application,
      hasStalePeer: admission.hasStalePeer,
      startRank: this.startRank,
    };
  }

  /** `answer` asks for that tab's state in return. */
  sendTo(tab: TabId, answer: boolean): void {
    this.#send(tab, { type: 'state', state: this.state, answer });
  }

  broadcast(): void {
    const { state } = this;
    for (const tab of this.#roster.members.keys())
      this.#send(tab, { type: 'state', state, answer: false });
  }

  broadcastIfChanged(): void {
    const { ledger, admission, storedMembership } = this.#roster;
    const sources = [
      ledger.history,
      ledger.storedBindings,
      this.#seat,
      storedMembership,
      admission.hasStalePeer,
    ];
    if (sources.every((source, index) => source === this.#sources[index])) return;
    this.#sources = sources;
    const announced = JSON.stringify({ ...this.state, report: null });
    if (announced === this.#announced) return;
    this.#announced = announced;
    this.broadcast();
  }
}

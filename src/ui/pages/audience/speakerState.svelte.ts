/** The speaker's side of an audience poll: whether the room has an audience, the question, and the answers so far. */

import type { TabClients } from '../../../platform/browser/tabClients.ts';
import { ZooKeeper } from '../../../client/zooKeeper.ts';
import { ErrorCode, hasCode } from '../../../core/wire/errorCodes.ts';
import { Asker, type QuestionDraft } from '../../../room/audience/asker.ts';
import type { Leftover } from '../../../room/audience/deletePolls.ts';
import { NodeFollower } from '../../../room/audience/nodeFollower.ts';
import { AUDIENCE_PATH } from '../../../events/recording/index.ts';
import { type PollQuestion, POLLS_MARK } from '../../../room/audience/question.ts';
import type { TabServerStatus } from '../../../room/membership/admin.ts';
import { mayDeleteData, type RoomSecret } from '../../../room/membership/invites/roomLink.ts';
import { formatSeatHost } from '../../../room/membership/seats/seats.ts';
import type { StoredValue } from '../../base/util/siteData.ts';
import { storedQuestion, type UnaskedQuestion } from './unaskedQuestion.ts';

export class SpeakerState {
  /** Somebody has invited an audience to this room. */
  isOpen = $state(false);
  question: PollQuestion | null = $state.raw(null);
  counts: readonly number[] = $state.raw([]);
  /** A question has been submitted, and its write is not committed yet. */
  isAsking = $state(false);
  #unasked: UnaskedQuestion | null = $state.raw(null);
  readonly #stored: StoredValue<UnaskedQuestion>;
  readonly #clients: TabClients;
  readonly #sid: number;
  readonly #secret: RoomSecret;
  #pageClient: ZooKeeper | null = null;
  #follower: NodeFollower | null = null;
  #asker: Asker | null = null;
  #zk: ZooKeeper | null = null;

  /** `sid`: this page's server. */
  constructor(clients: TabClients, sid: number, room: string, secret: RoomSecret) {
    this.#stored = storedQuestion(room);
    this.#unasked = this.#stored.read();
    this.#clients = clients;
    this.#sid = sid;
    this.#secret = secret;
  }

  /** What the form holds, or null while it is closed. */
  get unasked(): UnaskedQuestion | null {
    return this.#unasked;
  }

  set unasked(question: UnaskedQuestion | null) {
    this.#unasked = question;
    this.#stored.update(() => question);
  }

  /** Call after each change of the room, which may have replaced the page's client or the leader. */
  update({ leader, epoch, serving }: TabServerStatus): void {
    const { pageClient, clientWorld } = this.#clients;
    if (pageClient !== this.#pageClient) {
      this.#pageClient = pageClient;
      this.#follower?.stop();
      this.#follower = new NodeFollower(pageClient, clientWorld.clock, AUDIENCE_PATH, 0, (node) => {
        this.isOpen = node?.text === POLLS_MARK;
        if (this.isOpen) this.#openAsker();
      });
    }
    if (serving && leader !== null)
      void this.#asker?.ledBy(Number(leader), Number(epoch), this.#sid);
  }

  /** Creates the znodes that the phones read. */
  open(): Promise<void> {
    return this.#request((asker) => asker.open());
  }

  /** Closes the form once the question is committed, unless the user has edited the form since. */
  async ask(draft: QuestionDraft): Promise<void> {
    const { unasked } = this;
    this.isAsking = true;
    try {
      await this.#request((asker) => asker.ask(draft));
      if (this.unasked === unasked) this.unasked = null;
    } finally {
      this.isAsking = false;
    }
  }

  settle(right: number | null): Promise<void> {
    return this.#changeQuestion((asker) => asker.settle(right));
  }

  clear(): Promise<void> {
    return this.#changeQuestion((asker) => asker.clear());
  }

  /**
   * Whether this tab may delete the polls. As with any other znode, that needs a link with full
   * control.
   */
  get mayRemove(): boolean {
    return mayDeleteData(this.#secret.right);
  }

  remove(): Promise<readonly Leftover[]> {
    return this.#request((asker) => asker.remove());
  }

  close(): void {
    this.#follower?.stop();
    this.#asker?.stop();
    void this.#zk?.close();
  }

  /**
   * A session can expire unnoticed, for example during a long outage. A request that fails for that
   * reason had no effect, so it is repeated in the next session.
   */
  async #request<Result>(send: (asker: Asker) => Promise<Result>): Promise<Result> {
    const asker = this.#openAsker();
    try {
      return await send(asker);
    } catch (error) {
      if (!hasCode(error, ErrorCode.SessionExpired)) throw error;
      return send(this.#replaceAsker(asker));
    }
  }

  /** Does nothing if another question has replaced the one that the user saw. */
  #changeQuestion(change: (asker: Asker) => Promise<void>): Promise<void> {
    const id = this.question?.id;
    return this.#request(async (asker) => {
      await asker.loaded;
      if (asker.question?.id === id) await change(asker);
    });
  }

  #replaceAsker(expired: Asker): Asker {
    if (this.#asker === expired) {
      expired.stop();
      this.#asker = null;
    }
    return this.#openAsker();
  }

  /** Uses a separate session, so that the page's client does not gain the right to read the answers. */
  #openAsker(): Asker {
    if (this.#asker !== null) return this.#asker;
    const { clock, random } = this.#clients.clientWorld;
    const zk = new ZooKeeper(this.#clients.clientWorld, {
      addresses: [formatSeatHost(this.#sid)],
      isBesideServer: true,
    });
    const asker: Asker = new Asker(zk, clock, random, this.#secret, () => {
      this.question = asker.question;
      this.counts = asker.counts;
    });
    zk.on('state', (state) => {
      if (state === 'expired') this.#replaceAsker(asker);
    });
    this.#zk = zk;
    this.#asker = asker;
    return asker;
  }
}

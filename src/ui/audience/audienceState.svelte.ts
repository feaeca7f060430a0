/** What a phone in a hall shows: its server, who leads, the question and the hall's counter. */

import { openRoomClient } from '../../platform/browser/openRoomClient.ts';
import { whenNetworkChanges } from '../../platform/browser/net/networkChanges.ts';
import { ZooKeeper } from '../../client/zooKeeper.ts';
import { Answerer } from '../../room/audience/answerer.ts';
import type { PollQuestion } from '../../room/audience/question.ts';
import { ANY_SERVER, type RoomClient } from '../../room/session/roomClient.ts';
import type { RoomLink } from '../../room/membership/roomLink.ts';
import { PhoneMemory } from './phoneMemory.ts';

/** The longest that a room's servers allow: a phone that sleeps for a moment stays in the count. */
const SESSION_TIMEOUT_MS = 40_000;
const MAX_RECONNECT_PAUSE_MS = 300;

export class AudienceState {
  /** The server that this phone reads from; null while it looks for one. */
  server: number | null = $state(null);
  /** Why the room server cannot be used, as the end of a sentence; null if it can. */
  roomServerProblem: string | null = $state(null);
  leader: number | null = $state(null);
  /** The leader before this one; null until the first change. */
  formerLeader: number | null = $state(null);
  question: PollQuestion | null = $state.raw(null);
  chosen: number | null = $state(null);
  count: number | null = $state(null);
  readonly #memory: PhoneMemory;
  readonly #member: RoomClient;
  #zk: ZooKeeper;
  #answerer: Answerer;

  constructor(link: RoomLink, signallingUrl: string | null) {
    this.#memory = new PhoneMemory(link.room);
    this.#member = openRoomClient(link, signallingUrl, () => this.#look());
    this.#zk = this.#openClient();
    this.#answerer = this.#openAnswerer();
    whenNetworkChanges(globalThis, navigator, () => this.#member.networkChanged());
    globalThis.addEventListener('pagehide', () => this.#member.leave(), { once: true });
    globalThis.addEventListener('pageshow', ({ persisted }) => {
      // Restored from the back-forward cache. It already left the room, so it joins again.
      if (persisted) location.reload();
    });
  }

  answer(option: number): void {
    this.#answerer.answer(option);
    this.#memory.remember(this.#answerer.given);
  }

  tap(): Promise<void> {
    return this.#answerer.tap();
  }

  #openClient(): ZooKeeper {
    const zk = new ZooKeeper(this.#member.clientWorld, {
      addresses: [ANY_SERVER],
      sessionTimeoutMs: SESSION_TIMEOUT_MS,
      maxReconnectPauseMs: MAX_RECONNECT_PAUSE_MS,
    });
    zk.on('state', (state) => {
      this.#look();
      if (state !== 'expired') return;
      this.#answerer.stop();
      this.#zk = this.#openClient();
      this.#answerer = this.#openAnswerer();
    });
    return zk;
  }

  #openAnswerer(): Answerer {
    const { secret, given } = this.#memory;
    const { clock } = this.#member.clientWorld;
    const answerer: Answerer = new Answerer(this.#zk, clock, secret, given, () => {
      this.question = answerer.question;
      this.chosen = answerer.chosen;
      this.count = answerer.count;
    });
    return answerer;
  }

  #look(): void {
    const { server, serverProblem } = this.#member;
    const isConnected = this.#zk.state === 'connected';
    this.server = isConnected ? (server?.sid ?? null) : null;
    this.roomServerProblem = serverProblem;
    const leader = server?.report?.leader ?? null;
    if (leader === null || leader === this.leader) return;
    this.formerLeader = this.leader;
    this.leader = leader;
  }
}

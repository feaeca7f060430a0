/** Finds the server that holds a session, from the servers' events or by asking all of them. */

import { askFourLetterWord } from '../../client/fourLetterWord.ts';
import type { World } from '../../core/ports/world.ts';
import type { RoomAdmin, Member } from '../../room/membership/admin.ts';
import { formatSeatHost } from '../../room/membership/seats/seats.ts';
import { sidOfSession, zxid, zxidToString } from '../../core/wire/ids.ts';
import { type SessionEnding, SessionEndings } from './sessionEndings.ts';
import { type Holder, SessionHolders } from './sessionHolders.ts';
import { SessionOwners } from './sessionOwners.ts';

export type SessionsServer = Pick<RoomAdmin, 'members' | 'roomEvents'> & {
  readonly clientWorld: Pick<World, 'clock' | 'network'>;
};

export type HolderReply =
  | { readonly kind: 'held'; readonly sid: bigint }
  /** All servers have answered, and none holds the session. */
  | { readonly kind: 'nowhere' }
  /** None of the servers that answered holds the session, but some servers did not answer. */
  | { readonly kind: 'unknown' };

/** The part of `RoomSessions` that views use. */
export type SessionSource = Pick<
  RoomSessions,
  'owners' | 'holderOf' | 'ask' | 'endings' | 'endingOf'
>;

export class RoomSessions {
  readonly owners = new SessionOwners();
  readonly #server: SessionsServer;
  readonly #holders = new SessionHolders();
  readonly #endings = new SessionEndings();

  constructor(server: SessionsServer) {
    this.#server = server;
  }

  /** Subscribes to the servers' events. Returns a function that unsubscribes. See `SessionEndings.read` for `isRejoining`. */
  listen(isRejoining?: (sid: number) => boolean): () => void {
    let stopped = false;
    let stopListening = (): void => {};
    void this.#server.roomEvents().then((events) => {
      if (stopped) return;
      stopListening = events.listen((batch) => {
        this.#holders.read(batch);
        this.#endings.read(batch, isRejoining);
      });
    });
    return () => {
      stopped = true;
      stopListening();
    };
  }

  /**
   * The session's holder according to the servers' events. Null if no event has reported the
   * session.
   */
  holderOf(session: bigint): Holder | null {
    return this.#holders.of(session);
  }

  /** The ended sessions that had ephemeral znodes, newest first. */
  get endings(): readonly SessionEnding[] {
    return this.#endings.all;
  }

  /** The ended session of a deleted ephemeral znode; undefined if this page does not know it. */
  endingOf(path: string): SessionEnding | undefined {
    return this.#endings.of(path);
  }

  /**
   * Asks every server that this tab has a peer link to, and resolves as soon as one reports the
   * session. Observers have no links to each other, but the server that opened the session is asked
   * even without a link, since most sessions never move.
   */
  ask(session: bigint): Promise<HolderReply> {
    const openedAt = sidOfSession(session);
    const present = this.#server.members().filter(({ presence }) => !ABSENT.includes(presence));
    return new Promise((resolve) => {
      const replies = present.map(async ({ sid, presence, isSelf, link }) => {
        const isAsked = presence === 'here' && (isSelf || link !== null || sid === openedAt);
        const holds = isAsked ? await this.#holds(sid, session) : null;
        if (holds === true) resolve({ kind: 'held', sid });
        return holds;
      });
      void Promise.all(replies).then((all) => {
        resolve({ kind: all.includes(null) ? 'unknown' : 'nowhere' });
      });
    });
  }

  /** Null if the server does not answer. */
  async #holds(sid: bigint, session: bigint): Promise<boolean | null> {
    try {
      const text = await askFourLetterWord(
        this.#server.clientWorld,
        formatSeatHost(Number(sid)),
        'cons',
      );
      return text.includes(`,sid=${zxidToString(zxid(session))},`);
    } catch {
      return null;
    }
  }
}

const ABSENT: readonly Member['presence'][] = ['absent', 'closed', 'crashed'];

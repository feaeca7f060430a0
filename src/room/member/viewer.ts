/** How long the first choice of a voter waits for the links to the others. Without it, all viewers would pick the fastest. */
const LINK_WAIT_MS = 1_000;

/**
 * A member whose link may only watch. It has no server, disk or seat. It keeps a peer link to each voter for their reports
 * and events, and reads the tree as an ordinary client of one of them.
 */

import { NOT_STARTED } from '../../core/ports/serverStatus.ts';
import { VIEWER_ID } from '../../events/recording/index.ts';
import { sid as sidOf } from '../../core/wire/ids.ts';
import type { Member, TabServerStatus } from '../membership/admin.ts';
import { PendingPipe } from '../transport/pendingPipe.ts';
import { type Pipe, type PipeHandler, unreachablePipe } from '../transport/pipe.ts';
import type { PipeHeader } from '../transport/pipeMux.ts';
import { RoomControl } from '../control/roomControl.ts';
import { WITHOUT_SERVER } from '../control/controlWorld.ts';
import { type MemberParts, PresentMember } from './presentMember.ts';
import { recordLinkTimeouts } from './faultRecording.ts';

export class Viewer extends PresentMember {
  readonly control: RoomControl;
  /** The voter that `ANY_SERVER` leads to, with its last report. */
  #home: Member | null = null;
  /** The last such voter. Its zxid and epoch stay in the status while no voter serves. */
  #lastHome: Member | null = null;
  /** The connections to `ANY_SERVER`. They wait while no voter serves. */
  readonly #dials = new Map<PendingPipe, Pipe | null>();
  #aclChangeCount = 0;
  #awaitsLinks = true;

  constructor(parts: MemberParts) {
    super(VIEWER_ID, parts);
    const { link, session, clock, random } = parts;
    const { roster, links, tab, memory, sharedFaults } = session;
    this.control = new RoomControl(link, {
      ...WITHOUT_SERVER,
      clock,
      random,
      memory,
      tab,
      sid: VIEWER_ID,
      roster,
      links,
      sharedFaults,
      changed: (reportedAtMs) => {
        this.faultEvents.update(reportedAtMs);
        this.membersChanged();
      },
    });
    recordLinkTimeouts(this);
    this.onChange(() => this.control.membersChanged());
    this.faultEvents.start();
    clock.after(LINK_WAIT_MS, () => {
      this.#awaitsLinks = false;
      this.membersChanged();
    });
    this.membersChanged();
  }

  protected get ownStatus(): null {
    return null;
  }

  status(): TabServerStatus {
    const home = this.#home;
    return {
      sid: sidOf(VIEWER_ID),
      state: null,
      readsFrom: home?.sid ?? null,
      serving: home?.serving === true,
      readOnly: home?.readOnly,
      leader: home?.leader === undefined ? null : sidOf(home.leader),
      zxid: this.#lastHome?.zxid ?? NOT_STARTED.zxid,
      epoch: this.#lastHome?.epoch ?? NOT_STARTED.epoch,
      aclChangeCount: this.#aclChangeCount,
      ...this.votersStatus,
      stopped: null,
    };
  }

  membersChanged(): void {
    const home = this.#chooseHome();
    const hasMoved = home?.sid !== this.#home?.sid;
    // Each server counts for itself, so after a move any ACL may have changed.
    if (home !== null && (hasMoved || home.aclChangeCount !== this.#home?.aclChangeCount))
      this.#aclChangeCount++;
    this.#home = home;
    this.#lastHome = home ?? this.#lastHome;
    if (hasMoved) this.#moveClients();
    this.changed();
  }

  dial({ to, port }: PipeHeader, handler: PipeHandler): Pipe {
    const { links } = this.parts.session;
    if (to !== VIEWER_ID) return links.dial(to, port, handler) ?? unreachablePipe(to, handler);
    for (const known of this.#dials.keys()) if (known.closed) this.#dials.delete(known);
    const pending = new PendingPipe(handler);
    this.#connect(pending);
    return pending;
  }

  #connect(pending: PendingPipe): void {
    const { links } = this.parts.session;
    const pipe = this.#home && links.dial(Number(this.#home.sid), 'client', pending.linkHandler);
    this.#dials.set(pending, pipe);
    if (pipe !== null) pending.attach(pipe);
  }

  /** Closes the connections to the former voter, so that their clients need not wait for a timeout if it is silent. */
  #moveClients(): void {
    for (const [pending, pipe] of [...this.#dials]) {
      this.#dials.delete(pending);
      if (pending.closed) continue;
      if (pipe === null) this.#connect(pending);
      else {
        pipe.close();
        pending.fail('that server no longer serves this tab');
      }
    }
  }

  /** Stays with a voter while it serves. Otherwise the tab's random id picks one, so that viewers spread over the voters. */
  #chooseHome(): Member | null {
    const voters = this.members().filter(
      ({ sid, kind }) => kind === 'participant' && !this.control.isFrozen(Number(sid)),
    );
    const linked = voters.filter(({ link }) => link?.state === 'up');
    if (
      this.#awaitsLinks &&
      this.#lastHome === null &&
      voters.some((voter) => voter.link !== null && !linked.includes(voter))
    )
      return null;
    const serving = linked.filter((voter) => voter.serving);
    // A leader that is cut off goes on serving for a while, although the others have started a new epoch.
    const current = serving.filter(({ epoch }) =>
      serving.every((other) => (other.epoch ?? 0n) <= (epoch ?? 0n)),
    );
    const usable =
      current.length > 0 ? current : linked.filter(({ readOnly }) => readOnly === true);
    const rank = Number.parseInt(this.parts.session.tab.slice(0, 8), 16);
    return (
      usable.find(({ sid }) => sid === this.#home?.sid) ?? usable[rank % usable.length] ?? null
    );
  }
}

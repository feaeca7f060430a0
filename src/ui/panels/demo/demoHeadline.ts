/**
 * The headline while the demo runs. It distinguishes the holder of the demo's lock from ZooKeeper's
 * leader. Pure.
 */

import type { Contender, DemoSnapshot } from '../../../room/demo/snapshot.ts';
import type { HeadlineMessage } from '../../../events/narration/index.ts';

/** Why a client cannot reach any server. */
export type Absence = 'cutOff' | 'tabClosed' | 'reloaded';

/** The latest change, which the headline reports until the next change. */
export type News =
  /** `former` is the leader before the election. */
  | { readonly kind: 'election'; readonly former: number }
  | { readonly kind: 'quorumBack' }
  | { readonly kind: 'healed' }
  | { readonly kind: 'colour' }
  /** The session of a holder expired while its tab, `home`, was cut off from the leader. */
  | { readonly kind: 'partition'; readonly name: string; readonly home: number }
  | { readonly kind: 'expiry'; readonly name: string; readonly absence: Absence };

export interface Scene {
  readonly snapshot: DemoSnapshot;
  readonly leader: { readonly sid: number; readonly epoch: bigint } | null;
  /** Whether a majority of the voters is running, and can reach each other. */
  readonly hasMajority: boolean;
  /** Whether a fault cuts any peer link. */
  readonly isSplit?: boolean;
  readonly holderAbsence: Absence | null;
  /** The first contender in the queue after the holder that is not also absent. */
  readonly successor: Contender | null;
  /** A waiting worker whose tab has closed, even if the tab has since reopened. */
  readonly orphan: Contender | null;
  /** The servers that a partition cuts off from the leader. */
  readonly cutOffSids: readonly number[];
}

/**
 * Compares each state of the demo with the previous one, to find the latest change for the
 * headline.
 */
export class NewsTracker {
  news: News | null = null;
  #before: Scene | null = null;
  #leader: Scene['leader'] = null;
  #lackedMajority = false;

  update(scene: Scene): void {
    const before = this.#before ?? scene;
    const { snapshot, leader, hasMajority } = scene;
    const [former, holder] = [before.snapshot.queue[0], snapshot.queue[0]];
    this.#before = scene;
    this.#lackedMajority ||= !hasMajority;
    if (before.holderAbsence === null && scene.holderAbsence !== null) {
      // Keep reporting the election if the holder was in the old leader's tab. A page may learn of
      // the election before it learns that the tab has closed.
      const hadLed = this.news?.kind === 'election' && this.news.former === holder?.status?.home;
      if (!hadLed || scene.holderAbsence === 'cutOff') this.news = null;
    }
    // Forget the latest change when a partition starts, because it would be outdated once the
    // partition heals.
    if (before.leader !== null && before.cutOffSids.length === 0 && scene.cutOffSids.length > 0)
      this.news = null;
    if (before.isSplit === true && scene.isSplit !== true) this.news = { kind: 'healed' };
    if (leader !== null && hasMajority) {
      // Report a restored quorum only with a new epoch. If the epoch is the same, the quorum only
      // seemed lost.
      const isNewEpoch = leader.epoch > (this.#leader?.epoch ?? 0n);
      if (this.#lackedMajority && isNewEpoch) this.news = { kind: 'quorumBack' };
      else if (this.#leader !== null && isNewEpoch)
        this.news = { kind: 'election', former: this.#leader.sid };
      this.#leader = leader;
      this.#lackedMajority = false;
    }
    if (snapshot.colour !== before.snapshot.colour) this.news = { kind: 'colour' };
    if (former?.path === holder?.path) return;
    const absence = before.holderAbsence;
    if (former?.status && scene.cutOffSids.includes(former.status.home))
      this.news = { kind: 'partition', name: former.name, home: former.status.home };
    else if (former !== undefined && absence !== null)
      this.news = { kind: 'expiry', name: former.name, absence };
    // Keep reporting the heal. A tab that was cut off learns only after the heal that the lock has
    // moved.
    else if (this.news?.kind === 'healed') return;
    // After an expiry, the queue may be empty for a while. Keep reporting the expiry when the next
    // holder arrives.
    else if (former !== undefined || this.news?.kind !== 'expiry') this.news = null;
  }
}

export function describeDemo(
  { snapshot, leader, hasMajority, holderAbsence, successor, orphan }: Scene,
  news: News | null,
): HeadlineMessage {
  const [holder] = snapshot.queue;
  if (!hasMajority) {
    return {
      title: 'There is no quorum, so work has stopped.',
      detail:
        'The jobs and the lock are on the servers’ disks. Work resumes when a majority is back.',
    };
  }
  const isElected = leader !== null && (news?.kind === 'election' || news?.kind === 'quorumBack');
  const afterElection = ({
    title,
    detail,
  }: Required<Pick<HeadlineMessage, 'title' | 'detail'>>): HeadlineMessage =>
    isElected
      ? { title: `Server ${leader.sid} was elected leader.`, detail: `${title} ${detail}` }
      : { title, detail };
  if (holder === undefined) {
    return afterElection({
      title:
        news?.kind === 'expiry'
          ? `${news.name}’s session expired, so nobody holds the lock.`
          : 'Nobody holds the lock.',
      detail: 'The first worker to ask for it gets it.',
    });
  }
  const { name } = holder;
  if (holderAbsence !== null) {
    const titles: Record<Absence, string> = {
      cutOff: `${name} is cut off, but still holds the lock.`,
      tabClosed: `The tab that closed also ran ${name}, who still holds the lock.`,
      reloaded: `${name}’s tab is back, but its old session still holds the lock.`,
    };
    return afterElection({
      title: titles[holderAbsence],
      detail:
        successor === null
          ? 'Work waits until that session runs out.'
          : `${successor.name} gets it when that session expires.`,
    });
  }
  if (holder.isPhone) {
    return afterElection({
      title: `${name} holds the lock, but is not a worker.`,
      detail: 'No job is done until it lets go.',
    });
  }
  if (leader === null) {
    return {
      title: 'Work pauses while the servers elect a leader.',
      detail: `${name} keeps the lock, because the session is still open.`,
    };
  }
  return describeWork(name, leader.sid, news, orphan);
}

function describeWork(
  name: string,
  leader: number,
  news: News | null,
  orphan: Contender | null,
): HeadlineMessage {
  switch (news?.kind) {
    case 'election':
      return {
        title: `Server ${leader} was elected leader, and ${name} still holds the lock.`,
        detail:
          orphan === null
            ? 'A lock belongs to a client’s session, which continues on any server.'
            : `${orphan.name} ran in the tab that closed, so that session will expire.`,
      };
    case 'partition':
      return {
        title: `${news.name}’s session expired, so ${name} holds the lock.`,
        detail: `${news.name} runs in the tab that was cut off. Server ${leader} is the leader.`,
      };
    case 'quorumBack':
      return {
        title: `The quorum is back, and ${name} still holds the lock.`,
        detail: `Server ${leader} was elected leader. No session expires without a leader.`,
      };
    case 'healed':
      return {
        title: `The network is healed, and ${name} holds the lock.`,
        detail: `Every server can reach the leader, server ${leader}, again.`,
      };
    case 'colour':
      return {
        title: 'One write changed the colour.',
        detail: 'Every connected worker has a watch on it, so nobody has to poll.',
      };
    case 'expiry':
      return {
        title:
          news.name === name
            ? `${name}’s old session expired, and ${name} holds the lock with a new one.`
            : `${news.name}’s session expired, so ${name} holds the lock.`,
        detail:
          news.absence === 'tabClosed'
            ? `${news.name} ran in the tab that closed. Losing only a server moves no lock.`
            : 'The servers deleted that session’s ephemeral znodes.',
      };
    case undefined:
      return {
        title: `${name} holds the lock, so only ${name} does jobs.`,
        detail: `The workers are clients. The servers, led by server ${leader}, keep the lock’s queue.`,
      };
  }
}

/** The headline while the demo runs. It keeps the lock's holder and ZooKeeper's leader apart. Pure. */

import type { DemoClient, DemoSnapshot } from '../../room/demo/snapshot.ts';
import type { HeadlineMessage } from '../explain/headlineMessage.ts';

/** Why a client cannot reach any server. */
export type Absence = 'cutOff' | 'tabClosed';

/** The latest change, which the headline tells until the next one. */
export type News =
  | { readonly kind: 'election' }
  | { readonly kind: 'quorumBack' }
  | { readonly kind: 'colour' }
  | { readonly kind: 'expiry'; readonly name: string; readonly absence: Absence };

export interface Scene {
  readonly snapshot: DemoSnapshot;
  readonly leader: { readonly sid: number; readonly epoch: bigint } | null;
  /** Whether a majority of the voters is running. */
  readonly hasMajority: boolean;
  readonly holderAbsence: Absence | null;
}

/** Remembers just enough of the earlier scenes to say what has changed. */
export class NewsTracker {
  news: News | null = null;
  #before: Scene | null = null;
  #epoch: bigint | null = null;
  #lackedMajority = false;

  update(scene: Scene): void {
    const before = this.#before ?? scene;
    const { snapshot, leader, hasMajority } = scene;
    const [former, holder] = [before.snapshot.queue[0], snapshot.queue[0]];
    this.#before = scene;
    this.#lackedMajority ||= !hasMajority;
    if (leader !== null && hasMajority) {
      if (this.#lackedMajority) this.news = { kind: 'quorumBack' };
      else if (leader.epoch > (this.#epoch ?? leader.epoch)) this.news = { kind: 'election' };
      this.#epoch = leader.epoch;
      this.#lackedMajority = false;
    }
    if (snapshot.colour !== before.snapshot.colour) this.news = { kind: 'colour' };
    if (former?.path === holder?.path) return;
    const absence = before.holderAbsence;
    // A phone also loses the lock when its time is up.
    this.news =
      former?.isPhone === false && absence !== null
        ? { kind: 'expiry', name: former.name, absence }
        : null;
  }
}

export function tellStory(
  { snapshot, leader, hasMajority, holderAbsence }: Scene,
  news: News | null,
): HeadlineMessage {
  const [holder, next] = snapshot.queue;
  if (!hasMajority) {
    return {
      title: 'There is no quorum, so work has stopped.',
      detail:
        'The jobs and the lock are on the servers’ disks. Work resumes when a majority is back.',
    };
  }
  if (holder === undefined)
    return { title: 'Nobody holds the lock.', detail: 'The first worker to ask for it gets it.' };
  const { name } = holder;
  if (holderAbsence !== null) {
    return {
      title:
        holderAbsence === 'cutOff'
          ? `${name} is cut off, but still holds the lock.`
          : `The tab that closed also ran ${name}, who still holds the lock.`,
      detail:
        next === undefined
          ? 'It is released when the session expires.'
          : `${next.name} gets it when that session expires.`,
    };
  }
  if (leader === null) {
    return {
      title: 'Work pauses while the servers elect a leader.',
      detail: `${name} keeps the lock, because the session is still open.`,
    };
  }
  return describeWork(holder, leader.sid, news);
}

function describeWork(
  { name, isPhone }: DemoClient,
  leader: number,
  news: News | null,
): HeadlineMessage {
  switch (news?.kind) {
    case 'election':
      return {
        title: `Server ${leader} was elected leader, and ${name} still holds the lock.`,
        detail: 'A lock belongs to a client’s session, which continues on any server.',
      };
    case 'quorumBack':
      return {
        title: `The quorum is back, and ${name} still holds the lock.`,
        detail: 'No session expires while there is no leader.',
      };
    case 'colour':
      return {
        title: 'One write changed the colour.',
        detail: 'Every connected worker has a watch on it, so nobody has to poll.',
      };
    case 'expiry':
      return {
        title: `${news.name}’s session expired, so ${name} holds the lock.`,
        detail:
          news.absence === 'cutOff'
            ? 'The servers deleted that session’s ephemeral znodes.'
            : `${news.name} ran in the tab that closed. Losing only a server moves no lock.`,
      };
    case undefined:
      return isPhone
        ? {
            title: `${name} holds the lock, on a phone.`,
            detail: 'The workers wait for their turn.',
          }
        : {
            title: `${name} holds the lock, so only ${name} does jobs.`,
            detail: `The workers are clients. The servers, led by server ${leader}, keep the lock’s queue.`,
          };
  }
}

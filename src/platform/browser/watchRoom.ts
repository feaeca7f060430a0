/** Joins a room as a viewer, which runs no server and opens none of this browser's data of the room. */

import type { RoomLink } from '../../room/membership/invites/roomLink.ts';
import { JoiningViewer } from '../../room/member/joiningViewer.ts';
import { JoinError, type SessionOptions, createTabWorld, followPage } from './tabSession.ts';
import { PageClock } from './pageClock.ts';
import { RoomTab } from './roomTab.ts';
import type { TimerRequest } from './worker/workerMessages.ts';

interface WatchOptions extends SessionOptions {
  /** Runs `worker/timerWorker.ts`. */
  readonly worker: Worker;
  /** This browser has been in the room before, so it may return although the room is closed to newcomers. */
  readonly hasWatched: boolean;
}

/** @throws JoinError */
export async function watchRoom(link: RoomLink, options: WatchOptions): Promise<RoomTab> {
  const { worker } = options;
  const post = (request: TimerRequest): void => worker.postMessage(request);
  const clock = new PageClock(
    (timerId, delayMs) => post({ kind: 'setTimer', timerId, delayMs }),
    (timerId) => post({ kind: 'clearTimer', timerId }),
  );
  worker.onmessage = ({ data }: MessageEvent<number>) => clock.fired(data);
  const { tab, sealer, world, locked } = createTabWorld(link, options.signallingUrl, clock);
  await locked;
  const joining: JoiningViewer = new JoiningViewer(tab, link, sealer, world, {
    unseated: () => location.reload(),
    waiting: (reason) => options.waiting?.(reason, joining.session.serverProblem),
  });
  const leave = (): void => {
    joining.session.leave();
    worker.terminate();
  };
  followPage(joining.session, leave);
  const viewer = await joining.join(options.hasWatched);
  if ('reason' in viewer) {
    leave();
    throw new JoinError(viewer.reason, viewer.isFull);
  }
  joining.session.reportEarlierProblems();
  return new RoomTab(viewer, options.pageUrl);
}

/** Compares what the guide says with the servers themselves. */

import type { Screen } from './simPage.ts';
import type { WatchedRoom } from './watchedRoom.ts';

/** Holds on every screen. */
export function* findHintContradictions({ hint, header }: Screen) {
  if (hint?.text.includes('needs a quorum') && header.status.serving)
    yield `its server serves, but the hint says "${hint.text}"`;
}

/** Holds once the room has settled. */
export function* checkHint({ hint }: Screen, room: WatchedRoom, viewer: number) {
  if (hint === null) return;
  const said = `${hint.title}. ${hint.text}`;
  const leader = room.leader?.sid;
  const serves = (sid: number) => room.peer(sid)?.status().serving === true;
  // A room cuts a server's power by freezing it too, but that process cannot resume.
  const hasLostPower = (sid: number) =>
    room.history.faults.findLast(
      ({ line, isApplied }) => isApplied && [`freeze ${sid}`, `powerOff ${sid}`].includes(line),
    )?.line === `powerOff ${sid}`;
  const isFrozen = (sid: number) =>
    room.pages.get(sid)?.tab.server.host.condition.isFrozen === true && !hasLostPower(sid);
  const claims: [RegExp, (sid: number) => boolean][] = [
    [/needs a quorum/, () => !serves(viewer)],
    [/^Bring server (\d+) back/, (sid) => !serves(sid)],
    [/server (\d+) back\. It is frozen/, isFrozen],
    [/server (\d+) back\. It is not running/, (sid) => room.peer(sid) === null && !isFrozen(sid)],
    [/server (\d+) back\..* reopen it/, (sid) => !room.pages.has(sid)],
    [/That is this tab/, () => leader === viewer],
    [/(?:Close the tab of|Choose Crash in) server (\d+)/, (sid) => sid === leader],
    [/^Server (\d+) beat a higher id/, (sid) => sid === leader],
    // Nothing is under way in a room that has settled.
    [/is coming back|are choosing a leader|after this scene/, () => false],
  ];
  for (const [pattern, isTrue] of claims) {
    const match = pattern.exec(said);
    if (match !== null && !isTrue(Number(match[1]))) yield `the hint says "${said}"`;
  }
}

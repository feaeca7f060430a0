/** Applies a room's reports about its seats to an `EnsemblePicture`. Pure. */

import type { SeatView } from '../../../core/ports/probe.ts';
import { readDeparture } from '../timeline/departures.ts';
import type { EnsemblePicture } from './ensemblePicture.ts';
import type { Presence } from './pictureLinks.ts';

/** Takes the role from the report or from the events, whichever is newer. */
export function mergeRole(picture: EnsemblePicture, sid: number, seat: SeatView): SeatView {
  const server = picture.servers.get(sid);
  if (server === undefined) return seat;
  server.isOutOfReach = false;
  const { state, serving, readOnly, roleChangedMs } = server;
  // Prefer the events' role only if it is newer than the report. The report always wins for this
  // tab's own server, because that report is never late. It also wins in older recordings, whose
  // seats have no `roleChangedMs`.
  if (sid !== picture.self && state !== null && roleChangedMs > (seat.roleChangedMs ?? Infinity))
    return { ...seat, state, serving, readOnly, isLoading: false, leader: undefined };
  const hasMissedEpoch = (seat.epoch ?? 0n) > (server.epoch ?? seat.epoch ?? 0n);
  const chosen = server.role === null || state === 'LOOKING' ? null : picture.facts.of(sid).leader;
  const hasOtherLeader = chosen !== null && (seat.leader ?? chosen) !== chosen;
  const isOtherRole = hasOtherLeader || (hasMissedEpoch && seat.serving && serving);
  if (state !== seat.state || isOtherRole || seat.isLoading === true) picture.missed(sid);
  if (isOtherRole) picture.timeouts.forgetLearner(sid);
  server.serving = seat.serving;
  server.readOnly = seat.readOnly === true;
  return seat;
}

export function readSeat(picture: EnsemblePicture, sid: number, seat: SeatView | null): void {
  const before = picture.seats.get(sid);
  const hadLeft = before?.presence === 'closed' || before?.presence === 'crashed';
  if (hadLeft && seat?.presence === 'here') picture.facts.noteReturn(sid);
  // Seats are reported only once the page has loaded, so before that the server's own events say whether it ran.
  const wasRunning =
    before === undefined
      ? seat?.presence === 'here' && picture.servers.has(sid)
      : before.state !== null;
  // The server no longer reports a state, so it has died without an event, or this tab has lost contact with it.
  const hasEnded = wasRunning && seat?.state === null;
  // Remove the server before replacing its seat, because the old seat may be the only record of its last role.
  if (hasEnded) picture.remove(sid);
  if (seat === null) picture.seats.delete(sid);
  else picture.seats.set(sid, seat);
  if (hasEnded) picture.stop(sid);
}

export function readPresence(picture: EnsemblePicture, event: Presence): void {
  const [peer, state, end] = [Number(event.peer), event.state, readDeparture(event)];
  const seat = picture.seats.get(peer);
  if (end !== null) {
    picture.remove(peer);
    picture.gone.set(peer, end);
  }
  if (seat !== undefined)
    picture.seats.set(peer, { ...seat, presence: state, state: end ? null : seat.state });
  const server = picture.servers.get(peer);
  if (server !== undefined) server.isOutOfReach = state === 'silent' || state === 'cutOff';
}

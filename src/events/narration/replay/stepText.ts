/** Helpers for the texts of steps, and the notes that explain ZooKeeper's rules beside them. Pure. */

import { serverListTitle } from '../words/sentence.ts';
import type { Evidence } from './replay.ts';

/** Chooses the singular or plural sentence, and replaces `{Servers}` in it with `Server 1` or `Servers 1 and 2`. */
export const plural = (sids: readonly number[], one: string, many: string): string =>
  (sids.length === 1 ? one : many).replace('{Servers}', serverListTitle(sids));

/** `0.4 ms`, `174 ms`, `10.2 s` */
export function durationText(durationMs: number): string {
  if (durationMs >= 999.5) return `${Number((durationMs / 1_000).toFixed(2))} s`;
  return `${Number(durationMs.toFixed(durationMs < 10 ? 1 : 0))} ms`;
}

export const note = (heading: string, text: string): Evidence => ({ kind: 'note', heading, text });

export const NOTES = {
  leader: note(
    'Why a leader is needed',
    'Only the leader puts writes in order. A server without one disconnects its clients.',
  ),
  silence: note(
    'Why nobody notices at once',
    'No connection closes, so a silent server looks the same as a slow one.',
  ),
  timeout: note(
    'Which timeout',
    'ZooKeeper waits for syncLimit ticks. In a room, the link to a frozen tab may time out sooner.',
  ),
  majority: note(
    'Why it takes a majority',
    'Any two majorities share a server, so two sides of a split cannot both commit writes.',
  ),
  connection: note(
    'One election connection for each pair',
    'Both servers may connect at once, so only the connection that the higher id opened is kept.',
  ),
  round: note(
    'Rounds are not epochs',
    'Each search for a leader starts a new round. Only votes of one round count together.',
  ),
  existingLeader: note(
    'A working leader is not replaced',
    'A newcomer joins the leader that a majority names, even if its own id is higher.',
  ),
  epoch: note(
    'Why a new epoch',
    'An epoch is one leader’s term. The new one is one more than any that this majority has accepted.',
  ),
  observer: note(
    'Observers do not vote',
    'An observer gets every committed write, but never counts towards a majority.',
  ),
} as const;

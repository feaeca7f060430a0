/** Sends a test's faults and settings to its room, through one of the tabs, once the room is ready for them. */

import { evaluate } from './adapter.ts';
import { assessReadiness, expectsLeader, type Needs, readNeeds } from './readiness.ts';
import { agreesOnVoters, findQuorum, type RoomState } from './roomState.ts';
import type { RoomTabs } from './roomTabs.ts';
import { isServing, poll, timeoutError } from './waiting.ts';

type Command =
  | { readonly line: string; readonly durationMs: number | undefined }
  | { readonly isSlowMotion: boolean };

/** `unsent`: the tab has started to reload or has closed since it was chosen. */
type Outcome = 'done' | 'unsent' | { readonly refusal: string };

/** Rejects with the reason if the room refuses. */
export async function sendCommand(tabs: RoomTabs, command: Command): Promise<void> {
  const isFault = 'line' in command;
  const needs: Needs = isFault ? readNeeds(command.line) : { servers: [] };
  const name = isFault ? `"${command.line}"` : 'the setting for slow motion';
  let what = 'a leader';
  let wasRefused = false;
  for await (const room of poll(tabs)) {
    const readiness = assessReadiness(room, needs);
    if (readiness.kind === 'noSender') {
      const action = isFault ? 'injecting a fault' : 'switching slow motion';
      throw new Error(`${action} needs an open tab that is not frozen`);
    }
    what = readiness.kind === 'waiting' ? readiness.what : 'a quorum';
    if (readiness.kind === 'waiting' || (wasRefused && mayAllowWipeLater(room, needs))) continue;
    const { sender, unconfirmed } = readiness;
    if (unconfirmed !== undefined && !(await isServing(tabs, unconfirmed))) continue;
    let outcome: Outcome;
    try {
      const tab = tabs.find(sender);
      outcome = tab === undefined ? 'unsent' : await evaluate(tab, runInPage, command);
    } catch (cause) {
      throw new Error(
        `The tab of server ${sender} closed, crashed or reloaded while it was sending ${name}, which may have been applied.`,
        { cause },
      );
    }
    if (outcome === 'done') return;
    if (outcome === 'unsent') continue;
    if (!mayAllowWipeLater(room, needs)) throw new Error(outcome.refusal);
    wasRefused = true;
  }
  throw await timeoutError(tabs, { what: `${what}, in order to send ${name}` });
}

/**
 * The room refuses a wipe while another wiped server is catching up. Tabs do not report that state, and a test may want
 * to wipe during an election, so a wipe is tried first and repeated once the room has settled.
 */
function mayAllowWipeLater(room: RoomState, { isWipe = false, servers }: Needs): boolean {
  const areOpen = servers.every((server) => room.tabs.some(({ sid }) => sid === server));
  const quorum = findQuorum(room);
  const isSettled = quorum !== null && quorum.isSettled && agreesOnVoters(quorum);
  return isWipe && areOpen && expectsLeader(room) && !isSettled;
}

/** Returns the page's errors, so that a rejection always means that the page has gone. */
async function runInPage(command: Command): Promise<Outcome> {
  const { tabkeeper, tabkeeperTestPage } = globalThis;
  if (tabkeeper === undefined || tabkeeperTestPage === undefined) return 'unsent';
  try {
    if ('line' in command) await tabkeeperTestPage.fault(command.line, command.durationMs);
    else await tabkeeper.setSlowMotion(command.isSlowMotion);
    return 'done';
  } catch (error) {
    return { refusal: error instanceof Error ? error.message : String(error) };
  }
}

/** Converts the commands and clients of a lab run into the faults and client pills of the cluster view. Pure. */

import type { EnsembleCommand, MembersCommand } from '../../../../core/ports/command.ts';
import type { SessionId } from '../../../../core/wire/ids.ts';
import type { Timeout } from '../../../../events/model/index.ts';
import { isFault } from '../../../../faults/command.ts';
import {
  applyFault,
  type FaultState,
  initialFaultState,
  withNewServer,
} from '../../../../faults/faultState.ts';
import { listJoiners } from '../../membership/serverIds.ts';
import type { TimedCommand } from '../../../../inspect/runs/timedCommand.ts';
import { describeBreak } from '../../../../room/control/faultText.ts';
import { showFaults } from '../../../../ui/views/cluster/faults.ts';
import type {
  ClientMark,
  ClientMessageMark,
  ShownFault,
} from '../../../../ui/views/cluster/types.ts';
import type { ClientMessage } from './clients/clientMessageLog.ts';
import type { ClientView } from './clients/clientViews.ts';
import { parseLine } from './parsedLines.ts';

/** The distance between messages that wait at a frozen receiver, as a fraction of the line. */
const QUEUE_STEP = 0.25;

export interface ParsedCommand {
  readonly timeMs: number;
  readonly command: EnsembleCommand;
}

export const parseCommands = (commands: readonly TimedCommand[]): readonly ParsedCommand[] =>
  commands.flatMap(({ timeMs, command: line }) => {
    const command = parseLine(line);
    return command === null ? [] : [{ timeMs, command }];
  });

/** `sids` are the servers that the run begins with. */
export function activeFaults(
  commands: readonly ParsedCommand[],
  sids: readonly number[],
): readonly ShownFault[] {
  let state = initialFaultState(sids);
  for (const { command } of commands) {
    if (isFault(command)) state = applyFault(state, command);
    else if ('members' in command) state = withStartedServers(state, command);
  }
  return showFaults(state.active);
}

function withStartedServers(state: FaultState, command: MembersCommand): FaultState {
  const servers = command.verb === 'recover' ? command.members : listJoiners(command);
  const grown = servers
    .filter((server) => !state.servers.includes(server))
    .reduce(withNewServer, state);
  const thawed = command.verb === 'recover' ? applyFault(grown, { verb: 'thaw', servers }) : grown;
  return applyFault(thawed, { verb: 'start', servers });
}

/**
 * The links that were reset since `sinceMs`. Servers reconnect at once, so a reset would be invisible unless it were
 * marked for a while.
 */
export const recentResets = (
  commands: readonly ParsedCommand[],
  sinceMs: number,
): readonly ShownFault[] =>
  commands.flatMap(({ timeMs, command }) =>
    command.verb === 'break' && timeMs >= sinceMs
      ? [{ server: command.between[0], ...describeBreak(command.between[1]) }]
      : [],
  );

export function clientMarks(
  clients: readonly ClientView[],
  commands: readonly ParsedCommand[],
  messages: readonly ClientMessage[],
  nowMs: number,
  timeoutOf: (id: SessionId) => Timeout | undefined = () => undefined,
): readonly ClientMark[] {
  return clients.flatMap((client) => {
    const { name, server, sessionId } = client;
    // A client that has never connected is drawn at the server that its `client` command named.
    const home = client.home ?? findChosenServer(name, commands);
    if (home === null) return [];
    const own = messages.filter((message) => message.client === name && message.server === home);
    const isSilent = server === null || isFrozen(name, commands);
    return {
      id: name,
      label: name,
      server: home,
      isConnected: server !== null,
      ...statusOf(client, commands),
      timeout: isSilent && sessionId !== undefined ? timeoutOf(sessionId) : undefined,
      messages: messageMarks(own, nowMs),
    };
  });
}

function findChosenServer(name: string, commands: readonly ParsedCommand[]): number | null {
  const chosen = commands.flatMap(({ command }) =>
    command.verb === 'client' && command.client === name ? command.server : [],
  );
  return chosen.at(-1) ?? null;
}

const lastVerb = (
  name: string,
  commands: readonly ParsedCommand[],
  ...verbs: readonly EnsembleCommand['verb'][]
): string | undefined =>
  commands.findLast(
    ({ command }) => verbs.includes(command.verb) && 'client' in command && command.client === name,
  )?.command.verb;

const isFrozen = (name: string, commands: readonly ParsedCommand[]): boolean =>
  lastVerb(name, commands, 'freezeClient', 'thawClient') === 'freezeClient';

function statusOf(
  { name, server, pending, last, firedPath, hasLock }: ClientView,
  commands: readonly ParsedCommand[],
): Pick<ClientMark, 'status' | 'isFailed'> {
  const ok = (status: string) => ({ status, isFailed: false });
  const failed = (status: string) => ({ status, isFailed: true });
  if (lastVerb(name, commands, 'leave', 'client') === 'leave') return failed('crashed');
  if (isFrozen(name, commands)) return failed('frozen');
  if (pending === null && last?.outcome.kind === 'unknown') return failed('ConnectionLoss');
  if (server === null) return failed('disconnected');
  if (pending !== null) return ok('waiting');
  if (hasLock) return ok('has the lock');
  if (firedPath !== null) return ok('watch fired');
  if (last?.outcome.kind === 'refused') return ok(last.outcome.error);
  if (last?.outcome.kind !== 'done' || last.request.op !== 'read') return ok('');
  return ok(`read “${last.outcome.text ?? ''}”`);
}

/**
 * Places a client's messages along its line. Overdue messages, as at a frozen receiver, queue up at the end of the
 * line. Those that do not fit on the line are not drawn.
 */
export function messageMarks(
  messages: readonly ClientMessage[],
  nowMs: number,
): readonly ClientMessageMark[] {
  const queued = { toServer: 0, toClient: 0 };
  return messages.flatMap(({ id, words, toServer, isPing, sent, dueMs }) => {
    const fraction =
      nowMs < dueMs
        ? Math.max(0, (nowMs - sent.timeMs) / (dueMs - sent.timeMs))
        : 1 - QUEUE_STEP * queued[toServer ? 'toServer' : 'toClient']++;
    return fraction < 0 ? [] : [{ id, label: words, isToServer: toServer, isPing, fraction }];
  });
}

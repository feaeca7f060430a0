/** Reads a line of a run and executes it in the lab. */

import { isFault, parseCommand } from '../../faults/command.ts';
import { FaultError, isClientDelay } from '../../faults/fault.ts';
import type { EnsembleCommand, LabCommand } from '../../core/ports/command.ts';
import type { LabClient } from './labClient.ts';
import type { LabWorld } from './labWorld.ts';
import { serversUpTo } from './membership/serverIds.ts';
import { RunTextError } from './runTextError.ts';

export interface RunLine {
  readonly command: EnsembleCommand;
  /** The client that must exist before this line. */
  readonly usesClient?: string;
  /** The client that exists after this line. */
  readonly addsClient?: string;
}

/** @throws RunTextError if the line is not a valid command for the lab */
export function parseRunLine(line: string, serverCount: number): RunLine {
  try {
    const command = parseCommand(line, serversUpTo(serverCount));
    if (isClientDelay(command)) {
      throw new FaultError(
        'the lab cannot hold or slow a session. To silence a client, write: freeze Alice',
      );
    }
    if (command.verb === 'client') return { command, addsClient: command.client };
    return 'client' in command ? { command, usesClient: command.client } : { command };
  } catch (error) {
    if (!(error instanceof FaultError)) throw error;
    throw new RunTextError(error.message);
  }
}

/** @throws RunTextError if the command names a client or a server that does not exist */
export function execute(command: EnsembleCommand, lab: LabWorld): void {
  if (isFault(command)) lab.inject(command);
  else if ('members' in command) lab.changeMembers(command);
  else executeLabCommand(command, lab);
}

function executeLabCommand(command: LabCommand, lab: LabWorld): void {
  if (command.verb === 'reroll') return lab.reroll(command.salt);
  const ask = (request: Parameters<LabClient['ask']>[0]): void =>
    lab.withClient(command.client, (client) => client.ask(request));
  switch (command.verb) {
    case 'client':
      return lab.connect(command.client, command.server);
    case 'freezeClient':
      return lab.freezeClient(command.client);
    case 'thawClient':
      return lab.thawClient(command.client);
    case 'leave':
      return lab.withClient(command.client, (client) => client.leave());
    case 'load':
      return lab.withClient(command.client, (client) => client.load(command.path, command.everyMs));
    case 'rest':
      return lab.withClient(command.client, (client) => client.load('', null));
    case 'create':
      return ask({ op: 'create', path: command.path, data: command.data, kind: command.kind });
    case 'set':
      return ask({ op: 'set', path: command.path, data: command.data });
    case 'delete':
    case 'sync':
      return ask({ op: command.verb, path: command.path });
    case 'read':
    case 'watch':
      return ask({ op: 'read', path: command.path, watch: command.verb === 'watch' });
  }
}

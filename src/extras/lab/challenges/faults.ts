/**
 * Counts the faults that a run uses in a challenge. A process fault counts once per server, and a partition into n
 * groups counts as n - 1 faults. Repairs and client requests are not counted. Pure.
 */

import { parseRecordedCommand } from '../../../faults/command.ts';
import { completeGroups } from '../../../faults/faultState.ts';
import type { Run } from '../../../inspect/runs/run.ts';
import type { EnsembleCommand } from '../../../core/ports/command.ts';

/**
 * Returns cumulative fault counts: element i is the count after i commands. The first `given` commands belong to the
 * challenge's script and are not counted.
 */
export function countFaultsByCommand({ setup, commands }: Run, given: number): readonly number[] {
  const length = setup.participantCount + setup.observerCount;
  const servers = Array.from({ length }, (_, index) => index + 1);
  const clients = new Set<string>();
  const counts = [0];
  for (const [at, timed] of commands.entries()) {
    const command = parseRecordedCommand(timed.command);
    const count = at < given || command === null ? 0 : countOf(command, servers, clients);
    counts.push((counts.at(-1) ?? 0) + count);
    if (command?.verb === 'client') clients.add(command.client);
  }
  return counts;
}

function countOf(
  command: EnsembleCommand,
  servers: readonly number[],
  clients: ReadonlySet<string>,
): number {
  switch (command.verb) {
    case 'stop':
    case 'crash':
    case 'powerOff':
    case 'freeze':
    case 'wipe':
      return new Set(command.servers).size;
    case 'disk':
      return command.state === 'normal' ? 0 : 1;
    case 'partition':
      return completeGroups(command.groups, servers).length - 1;
    // For an existing client, this command is a move to another server. That breaks its connection,
    // so it counts as a fault.
    case 'client':
      return clients.has(command.client) ? 1 : 0;
    case 'start':
    case 'thaw':
    case 'thawClient':
    case 'release':
    case 'heal':
    case 'reroll':
    case 'load':
    case 'rest':
    case 'create':
    case 'set':
    case 'delete':
    case 'read':
    case 'watch':
    case 'sync':
      return 0;
    default:
      return 1;
  }
}

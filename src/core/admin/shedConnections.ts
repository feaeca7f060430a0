/** The command `shed_connections`, which disconnects a share of the clients so that they move to other servers. */

import type { ServerCnxnFactory } from '../server/serverCnxnFactory.ts';
import type { CommandResponse } from './command.ts';

const badRequest = (error: string): CommandResponse => ({ status: 400, body: { error } });

/** `body` is JSON such as `{"percentage": 25}`. */
export function shedConnections(factory: ServerCnxnFactory, body: string): CommandResponse {
  let request: unknown;
  try {
    request = body.trim() === '' ? {} : JSON.parse(body);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return badRequest(`Invalid JSON or failed to read request body: ${error.message}`);
  }
  if (typeof request !== 'object' || request === null || !('percentage' in request)) {
    return badRequest('Missing required field: percentage');
  }
  // ZooKeeper also takes "25" and 25.9 as 25. It takes any other value as 0, which hides a mistake.
  const { percentage: value } = request;
  const isNumber = typeof value === 'number' || (typeof value === 'string' && value.trim() !== '');
  const percentage = isNumber ? Math.trunc(Number(value)) : Number.NaN;
  if (!(percentage >= 0 && percentage <= 100)) {
    return badRequest('Percentage must be between 0 and 100');
  }
  const shedCount = factory.shedConnections(percentage / 100);
  return { status: 200, body: { connections_shed: shedCount, percentage_requested: percentage } };
}

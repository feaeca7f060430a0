/** Serves the AdminServer's commands over HTTP (`JettyAdminServer`). */

import { createReadStream } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import type { AdminCommands } from '../../core/admin/adminCommands.ts';
import type { CommandResponse } from '../../core/admin/command.ts';
import { formatJson } from '../../core/admin/json.ts';
import { remoteIpOf } from '../../platform/node/tcpConnection.ts';
import { type HttpHandler, sendText } from './httpListener.ts';

export interface AdminRoute {
  readonly commandUrl: string;
  readonly snapshotFolder: string;
  readonly warn: (message: string) => void;
}

const RESTORE = ['restore', 'rest'];
/** The only command whose body is read. */
const SHED = ['shed_connections', 'shed'];
const MAX_BODY_BYTES = 8192;

function methodsOf(name: string): readonly string[] {
  if (SHED.includes(name)) return ['POST'];
  return RESTORE.includes(name) ? ['GET', 'HEAD', 'POST'] : ['GET', 'HEAD'];
}

export function adminHandler(commands: AdminCommands, route: AdminRoute): HttpHandler {
  const { commandUrl } = route;
  return ({ message, path, query, certificateSubject }, response) => {
    if (path !== commandUrl && !path.startsWith(`${commandUrl}/`)) {
      sendText(response, 404, `Not found. The commands are at ${commandUrl}/\n`);
      return;
    }
    const name = path.slice(commandUrl.length + 1);
    const methods = methodsOf(name);
    if (!methods.includes(message.method ?? '')) {
      sendText(response.setHeader('Allow', methods.join(', ')), 405, `Use ${methods[0]}.\n`);
      return;
    }
    if (name === '') {
      const links = commands.names.map(
        (each) => `<a href="${commandUrl}/${each}">${each}</a>\n<br/>\n`,
      );
      sendText(response, 200, links.join(''), 'text/html; charset=utf-8');
      return;
    }
    const request = {
      name,
      // The first value of a repeated parameter counts.
      parameters: new Map([...query].reverse()),
      authorization: message.headers.authorization ?? null,
      remoteHost: remoteIpOf(message.socket),
      certificateSubject,
    };
    const run = (body: string): void =>
      commands.run({ ...request, body }, (result) => send(response, result, route));
    if (SHED.includes(name)) readBody(message, response, run);
    else run('');
  };
}

/** Calls `received` unless the body is too large, or the client stalls or disconnects. */
function readBody(
  message: IncomingMessage,
  response: ServerResponse,
  received: (body: string) => void,
): void {
  let body = Buffer.alloc(0);
  const ended = (): void => received(body.toString());
  const add = (chunk: Buffer): void => {
    body = Buffer.concat([body, chunk]);
    if (body.length <= MAX_BODY_BYTES) return;
    message.off('data', add).off('end', ended);
    sendText(response, 413, `The request body is larger than ${MAX_BODY_BYTES} bytes.\n`);
  };
  message.on('data', add).on('end', ended);
  message.on('timeout', () => message.destroy());
}

function send(
  response: ServerResponse,
  { status, body, headers = {}, snapshotFile }: CommandResponse,
  { snapshotFolder, warn }: AdminRoute,
): void {
  for (const [name, value] of Object.entries(headers)) response.setHeader(name, value);
  if (snapshotFile === undefined) {
    sendText(response, status, formatJson(body), 'application/json');
    return;
  }
  response.writeHead(status, {
    'Content-Type': 'application/octet-stream',
    // A snapshot is loaded only under this name.
    'Content-Disposition': `attachment; filename="${snapshotFile}"`,
  });
  pipeline(createReadStream(join(snapshotFolder, snapshotFile)), response, (error) => {
    if (error) warn(`The AdminServer could not send ${snapshotFile}: ${error.message}`);
  });
}

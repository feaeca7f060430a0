/**
 * An HTTP API for injecting faults from tests in any language: `POST /servers/2/freeze`,
 * `POST /sessions/0x.../expire`, or `POST /faults` with any fault command. `GET /` describes the ensemble, and
 * `testRoutes.ts` adds events and failpoints. It accepts only local programs, never web pages.
 */

import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { errorMessage } from '../core/base/errors.ts';
import { KeeperError } from '../core/wire/errorCodes.ts';
import { FAULT_EXAMPLES, FaultError } from '../faults/fault.ts';
import { MEMBERSHIP_EXAMPLES } from '../faults/membershipCommand.ts';
import { joinWords } from '../faults/words.ts';
import type { Ensemble } from '../testing/ensemble.ts';
import { ArgumentError } from '../client/optionChecks.ts';
import { FileResponse } from './reportRoutes.ts';
import { TEST_ROUTES, TestRoutes } from './testRoutes.ts';

const HOST = '127.0.0.1';
/** Far more than the longest fault command or note. */
const MAX_BODY_BYTES = 4096;

interface RouteResponse {
  readonly status: number;
  readonly body: unknown;
}

/** Resolves to the base URL, such as `http://127.0.0.1:40001`. `appFolder` is the built app, for recordings. */
export function serveFaults(ensemble: Ensemble, appFolder: string): Promise<string> {
  const testRoutes = new TestRoutes(ensemble, appFolder);
  return new Promise((resolve, reject) => {
    const server = createServer((request, response) => {
      void handleRequest(request, ensemble, testRoutes).then((result) => send(response, result));
    });
    server.once('error', reject);
    server.listen(0, HOST, () => {
      server.off('error', reject);
      // Later errors mean that a connection could not be accepted, for example because too many files are open. The
      // server keeps listening.
      server.on('error', (error) => console.error(`A connection was lost: ${error.message}`));
      const address = server.address();
      if (address !== null && typeof address === 'object')
        resolve(`http://${HOST}:${address.port}`);
    });
  });
}

function send(response: ServerResponse, { status, body }: RouteResponse): void {
  const isFile = body instanceof FileResponse;
  response.writeHead(status, {
    'content-type': isFile ? body.contentType : 'application/json',
    // A page that a browser showed at this origin could inject faults.
    ...(isFile && { 'content-disposition': 'attachment' }),
  });
  response.end(isFile ? body.content : `${JSON.stringify(body, null, 2)}\n`);
}

async function handleRequest(
  request: IncomingMessage,
  ensemble: Ensemble,
  testRoutes: TestRoutes,
): Promise<RouteResponse> {
  const reason = forbiddenReason(request);
  if (reason !== null) return errorResponse(403, reason);
  try {
    return await route(request, ensemble, testRoutes);
  } catch (error) {
    if (error instanceof FaultError || error instanceof ArgumentError)
      return errorResponse(400, error.message);
    if (error instanceof KeeperError) return errorResponse(409, error.message);
    return errorResponse(500, errorMessage(error));
  }
}

const errorResponse = (status: number, error: string): RouteResponse => ({
  status,
  body: { error },
});

/**
 * Returns why the request must be rejected, or null. Any web page can send requests to localhost, but browsers mark
 * them with `Origin` or `Sec-Fetch-Site`. With DNS rebinding, the `Host` header names the attacker's site.
 */
function forbiddenReason({ headers, socket }: IncomingMessage): string | null {
  const port = socket.localPort;
  if (headers.host !== `${HOST}:${port}` && headers.host !== `localhost:${port}`) {
    return `the Host has to be ${HOST}:${port}, not ${headers.host ?? 'missing'}`;
  }
  const site = headers['sec-fetch-site'] ?? 'none';
  return headers.origin === undefined && site === 'none'
    ? null
    : 'requests from web pages are not allowed';
}

async function route(
  request: IncomingMessage,
  ensemble: Ensemble,
  testRoutes: TestRoutes,
): Promise<RouteResponse> {
  const { method = '', url = '' } = request;
  const [pathname = ''] = url.split('?', 1);
  const query = new URLSearchParams(url.slice(pathname.length));
  const body = await testRoutes.respond({
    method,
    path: splitPath(pathname),
    query,
    readBody: (maxBytes) => readBody(request, maxBytes),
  });
  if (body !== null) return { status: 200, body };
  if (method === 'GET' && url === '/') return { status: 200, body: overview(ensemble) };
  if (method === 'GET' && url === '/serving') {
    await ensemble.waitForServing();
    return { status: 200, body: overview(ensemble) };
  }
  const line = method === 'POST' ? await readFaultCommand(splitPath(url), request, ensemble) : null;
  if (line === null)
    return errorResponse(404, `there is no ${method} ${url}. The routes are: ${ROUTES}.`);
  await ensemble.fault(line);
  return { status: 200, body: overview(ensemble) };
}

const ROUTES = `GET /, GET /serving, POST /servers/2/freeze, POST /sessions/0x.../expire, ${TEST_ROUTES.join(', ')}, and POST /faults with a fault command`;

const splitPath = (path: string): readonly string[] => path.split('/').slice(1).map(decodeSegment);

/** The fault command for a request; null for an unknown path. */
async function readFaultCommand(
  [kind, target = '', verb = '', ...more]: readonly string[],
  request: IncomingMessage,
  ensemble: Ensemble,
): Promise<string | null> {
  if (kind === 'faults' && target === '') return (await readBody(request)).trim();
  if (verb === '') return null;
  if (kind === 'servers') {
    const server = target === 'leader' ? String(await ensemble.leader()) : target;
    return joinWords([verb, server, ...more]);
  }
  const valueCount = verb === 'slow' ? 1 : 0;
  return kind === 'sessions' && more.length <= valueCount
    ? joinWords([verb, target, ...more])
    : null;
}

function decodeSegment(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    throw new FaultError(`"${part}" is not a valid URL path segment`);
  }
}

async function readBody(request: IncomingMessage, maxBytes = MAX_BODY_BYTES): Promise<string> {
  const chunks: Buffer[] = [];
  let sizeBytes = 0;
  for await (const chunk of request) {
    const bytes = Buffer.from(chunk);
    sizeBytes += bytes.length;
    if (sizeBytes > maxBytes) {
      throw new FaultError(`a request's body may have at most ${maxBytes} bytes`);
    }
    chunks.push(bytes);
  }
  return Buffer.concat(chunks).toString();
}

function overview(ensemble: Ensemble): unknown {
  const servers = ensemble.servers.map((server) => ({
    ...ensemble.status(server),
    address: ensemble.clientAddress(server),
  }));
  return {
    connectString: ensemble.connectString,
    leader: servers.find(({ state, serving }) => state === 'LEADING' && serving)?.server ?? null,
    servers,
    sessions: Object.fromEntries(ensemble.sessions),
    voters: ensemble.voters,
    faults: [...FAULT_EXAMPLES, ...MEMBERSHIP_EXAMPLES],
  };
}

/** The routes of `tabkeeper ensemble` with which each test gets a report and a recording of its own. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ArgumentError } from '../client/optionChecks.ts';
import { PLAYER_FILE, writeRecordingFile } from '../events/recording/index.ts';
import type { EnsembleServers } from '../testing/ensembleServers.ts';
import { describeAssertion } from '../testing/shared/assertionText.ts';
import type { RouteRequest } from './routeRequest.ts';

export const REPORT_ROUTES = [
  'POST /report',
  'POST /report/failure',
  'GET /report',
  'GET /report.txt',
  'GET /report.html',
  'GET /report.film.gz',
];

/** A runner's message can have a long diff or stack. The recording keeps its start. */
const MAX_ERROR_BYTES = 1024 * 1024;
const UNTITLED = 'A test';

/** A response that is not JSON. */
export class FileResponse {
  readonly contentType: string;
  readonly content: string | Uint8Array;

  constructor(contentType: string, content: string | Uint8Array) {
    this.contentType = contentType;
    this.content = content;
  }
}

export class ReportRoutes {
  readonly #servers: EnsembleServers;
  readonly #appFolder: string;
  #title = UNTITLED;

  /** `appFolder` is the built app, which has the player of recordings. */
  constructor(servers: EnsembleServers, appFolder: string) {
    this.#servers = servers;
    this.#appFolder = appFolder;
  }

  /** Resolves with the response's body, or with null if the request is for none of these routes. */
  async respond({ method, path, query, readBody }: RouteRequest): Promise<object | null> {
    const route = `${method} /${path.join('/')}`;
    if (!REPORT_ROUTES.includes(route)) return null;
    if (method === 'POST' && query.size > 0)
      throw new ArgumentError(`${route} takes its text as the body`);
    const { film } = this.#servers;
    switch (route) {
      case 'POST /report':
        this.#title = (await readBody()).trim() || UNTITLED;
        this.#servers.startTest(this.#title);
        return {};
      case 'POST /report/failure': {
        const message = (await readBody(MAX_ERROR_BYTES)).trim() || 'the test failed';
        film.fail(describeAssertion({ message }));
        return {};
      }
      case 'GET /report.txt':
        return new FileResponse('text/plain; charset=utf-8', `${film.report().fullText}\n`);
      case 'GET /report.film.gz':
        return new FileResponse('application/gzip', await film.pack(this.#title));
      case 'GET /report.html':
        return new FileResponse('text/html; charset=utf-8', await this.#writePage());
      default: {
        const { fullText, text } = film.report();
        return { report: fullText, excerpt: text };
      }
    }
  }

  async #writePage(): Promise<string> {
    const title = this.#title;
    const film = (await this.#servers.film.pack(title)).toString('base64url');
    const player = await readFile(join(this.#appFolder, PLAYER_FILE), 'utf8');
    return writeRecordingFile(player, { kind: 'test', title, film });
  }
}

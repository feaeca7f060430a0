/**
 * Shared code for driving a browser without Playwright. The DevTools protocol and WebDriver BiDi
 * both use numbered calls over a WebSocket, whose address the browser prints at startup.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { WebSocket } from 'ws';

const POLL_MS = 50;
const START_WAIT_MS = 60_000;
/** Longer than any election on a busy machine, including the time to detect a silent leader. */
const WAIT_TIMEOUT_MS = 60_000;
/** Errors that the browser reports while a page is navigating. */
const NAVIGATION_ERRORS =
  /navigated or closed|context was destroyed|Cannot find (default )?(execution )?context/;

interface Reply {
  readonly id?: number;
  /** The name of an event, which has no id. */
  readonly method?: string;
  readonly result?: unknown;
  /** DevTools reports an object, WebDriver BiDi a code and a message. */
  readonly error?: { readonly message: string } | string;
  readonly message?: string;
}

const BROWSER_GONE: Reply = { error: 'the browser is gone' };

export class RemoteCalls {
  readonly #socket: WebSocket;
  readonly #waiting = new Map<number, (reply: Reply) => void>();
  #nextId = 1;
  #ended = false;

  static async connect(url: string): Promise<RemoteCalls> {
    const socket = new WebSocket(url);
    await new Promise((resolve, reject) => socket.once('open', resolve).once('error', reject));
    return new RemoteCalls(socket);
  }

  private constructor(socket: WebSocket) {
    this.#socket = socket;
    socket.on('message', (data: Buffer) => {
      const reply = JSON.parse(data.toString()) as Reply;
      if (reply.id === undefined) return;
      this.#waiting.get(reply.id)?.(reply);
      this.#waiting.delete(reply.id);
    });
    socket.once('close', () => this.#end());
  }

  /** `sessionId` is for DevTools only, where one connection serves many tabs. */
  send<Result>(method: string, params: object, sessionId?: string): Promise<Result> {
    const id = this.#nextId++;
    return new Promise((resolve, reject) => {
      const answered = ({ result, error, message }: Reply): void => {
        if (error === undefined) resolve(result as Result);
        else {
          const said = typeof error === 'string' ? (message ?? error) : error.message;
          reject(new Error(`${method}: ${said}`));
        }
      };
      if (this.#ended) return answered(BROWSER_GONE);
      this.#waiting.set(id, answered);
      this.#socket.send(JSON.stringify({ id, method, params, sessionId }));
    });
  }

  /** Resolves when the browser next reports this event. */
  nextEvent(method: string): Promise<void> {
    return new Promise((resolve) => {
      this.#socket.on('message', (data: Buffer) => {
        if ((JSON.parse(data.toString()) as Reply).method === method) resolve();
      });
    });
  }

  /** Called when the browser can no longer reply. */
  #end(): void {
    this.#ended = true;
    const waiting = [...this.#waiting.values()];
    this.#waiting.clear();
    for (const answered of waiting) answered(BROWSER_GONE);
  }
}

/** Starts the browser and returns its address, which follows `announcement` on stderr. */
export async function startBrowser(
  executable: string,
  args: readonly string[],
  announcement: string,
  env = process.env,
): Promise<{ process: ChildProcess; endpoint: string }> {
  const child = spawn(executable, args, { env, stdio: ['ignore', 'ignore', 'pipe'] });
  return { process: child, endpoint: await endpointOf(child, announcement) };
}

function endpointOf(child: ChildProcess, announcement: string): Promise<string> {
  return new Promise((resolve, reject) => {
    let said = '';
    const timer = setTimeout(
      () => reject(new Error(`the browser did not start: ${said}`)),
      START_WAIT_MS,
    );
    child.once('exit', () => reject(new Error(`the browser exited: ${said}`)));
    child.stderr?.on('data', (chunk: Buffer) => {
      said += chunk.toString();
      const url = said.split(`${announcement} `)[1]?.match(/^(ws:\S+)\s/)?.[1];
      if (url === undefined) return;
      clearTimeout(timer);
      resolve(url);
    });
  });
}

export abstract class RemoteTab {
  /** `inPage` can use only its argument, a plain value, and nothing from this file. */
  evaluate<Result>(inPage: () => Result): Promise<Awaited<Result>>;
  evaluate<Argument, Result>(
    inPage: (argument: Argument) => Result,
    argument: Argument,
  ): Promise<Awaited<Result>>;
  evaluate<Result>(
    inPage: (argument?: unknown) => Result,
    argument?: unknown,
  ): Promise<Awaited<Result>> {
    return this.evaluateText(`(${String(inPage)})(${JSON.stringify(argument) ?? ''})`);
  }

  protected abstract evaluateText<Result>(expression: string): Promise<Result>;

  async until<Argument>(
    what: string,
    condition: (argument: Argument) => boolean,
    argument: Argument,
  ): Promise<void> {
    const lateMs = performance.now() + WAIT_TIMEOUT_MS;
    while (!(await this.#holds(condition, argument))) {
      if (performance.now() > lateMs)
        throw new Error(`timed out after ${WAIT_TIMEOUT_MS} ms: ${what}`);
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
  }

  /** A page that is still loading has no content to check. */
  async #holds<Argument>(
    condition: (argument: Argument) => boolean,
    argument: Argument,
  ): Promise<boolean> {
    try {
      return await this.evaluate(condition, argument);
    } catch (error) {
      if (error instanceof Error && NAVIGATION_ERRORS.test(error.message)) return false;
      throw error;
    }
  }
}

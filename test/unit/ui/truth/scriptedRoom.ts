/** Plays a transcript of explanations in a simulated room. See "Transcripts of explanations" in docs/internals/tests.md. */

import { Op, ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { CreateMode } from '../../../../src/core/wire/createModes.ts';
import { errorName, KeeperError } from '../../../../src/core/wire/errorCodes.ts';
import { sessionIdToString } from '../../../../src/core/wire/ids.ts';
import { checkFateClaims } from './fateClaims.ts';
import { findUntruths } from './findUntruths.ts';
import { printScreen, printLastWrite } from './screenText.ts';
import { WatchedRoom } from './watchedRoom.ts';

const INDENT = '  ';
const MODES: Record<string, CreateMode> = {
  ephemeral: CreateMode.EPHEMERAL,
  container: CreateMode.CONTAINER,
};

export class ScriptedRoom extends WatchedRoom {
  /** The tab that is read, and that gives the commands. */
  #viewer = 1;
  /** Each headline of the viewer since it was last shown, however briefly it lasted. */
  #headlines: string[] = [];
  #readyMs = 0;
  readonly #clients = new Map<string, ZooKeeper>();
  readonly #replies: string[] = [];

  /** Server 2 leads three voters, and server 3 five. `/hello` is committed. */
  static async open(settings: readonly string[] = []): Promise<ScriptedRoom> {
    const read = (name: string, otherwise: number) =>
      Number(settings.find((each) => each.startsWith(`${name}=`))?.split('=')[1] ?? otherwise);
    const servers = read('servers', 3) as 1 | 3 | 5;
    const room = new ScriptedRoom(1, servers);
    // The number of changes grows with the cube of the room's size.
    room.frameMs = servers > 3 ? 16 : 0;
    if (settings.includes('packets')) [room.topics, room.frameMs] = [['txn', 'packet'], 250];
    if (settings.includes('readOnly')) Object.assign(room.room.link, { readOnlyMode: true });
    for (let sid = 1; sid <= servers; sid++)
      await room.open(sid, { isGuest: sid === read('guest', 0) });
    await room.write(1, 'hello');
    await room.#setSlowMotion(settings.includes('slow'));
    room.#view(read('viewer', 1));
    room.#readyMs = room.page(room.#viewer).timeline.span?.toMs ?? 0;
    return room;
  }

  /** Returns the lines that belong under the command. */
  async play(line: string): Promise<readonly string[]> {
    const shown = (await this.#perform(line)) ?? [];
    return [...this.#replies.splice(0), ...shown].map((text) =>
      // Ids and latencies change with the simulator, and say nothing about the wording.
      text
        .replaceAll(/0x[\da-f]{14,}/g, (id) => this.#findClientName(id) ?? '<session>')
        .replaceAll(/\b[\d.]*[1-9]0? ms\b/g, '<few> ms'),
    );
  }

  async #perform(line: string): Promise<readonly string[] | void> {
    const [verb = '', ...words] = line.split(' ');
    const [first = '', second = ''] = words;
    const client = this.#clients.get(verb);
    if (client !== undefined) return this.#request(verb, client, words);
    switch (verb) {
      case 'run':
        return this.room.run(Number(first));
      case 'settle':
        await this.settle();
        return [...this.pages.keys()].flatMap((sid) => findUntruths(this, sid)).forEach(reject);
      case 'until':
        if (
          await this.room.until(() => this.peer(Number(first))?.status().state === second, 60_000)
        )
          return;
        throw new Error(`Server ${first} never became ${second}`);
      case 'open': {
        const browser = words.includes('guest')
          ? { browser: Object.assign(this.room.addBrowser(), { storeMs: 2 }) }
          : {};
        return void (await this.open(Number(first), {
          ...browser,
          getsPast: !words.includes('withoutPast'),
        }));
      }
      case 'close':
        return this.close(Number(first));
      case 'stopServer':
        // Unlike the fault `stop`, as a restore or `tabkeeper.stop()` does it.
        return void this.page(Number(first)).tab.seated.run.stop();
      case 'view':
        return this.#view(Number(first));
      case 'slowMotion':
        return this.#setSlowMotion(true);
      case 'storeMs':
        return void Object.assign(this.room.browsers[0] ?? {}, { storeMs: Number(first) });
      case 'write':
        return this.write(Number(first), second);
      case 'connect':
        return this.#connect(first, Number(second));
      case 'for':
        return void this.page(this.#viewer).tab.seated.control.fault(
          words.slice(1).join(' '),
          Number(first),
        );
      case 'show':
        return printScreen(this, this.#viewer, this.#readyMs, this.#headlines.splice(0));
      case 'showWrite':
        [...checkFateClaims(this, Number(first))].forEach(reject);
        return printLastWrite(this, Number(first));
      default: {
        const session = this.#clients.get(first)?.sessionId;
        const fault = session ? line.replace(first, sessionIdToString(session)) : line;
        const refusal = await this.fault(this.#viewer, fault);
        if (refusal !== null) throw new Error(`"${line}" was refused: ${refusal}`);
      }
    }
  }

  #findClientName(id: string): string | undefined {
    return [...this.#clients].find(([, { sessionId }]) => sessionIdToString(sessionId) === id)?.[0];
  }

  #view(viewer: number): void {
    this.#viewer = viewer;
    this.#headlines = [];
    this.page(viewer).listeners.add(({ headline }) => {
      if (viewer === this.#viewer && headline !== this.#headlines.at(-1))
        this.#headlines.push(headline);
    });
  }

  async #setSlowMotion(isOn: boolean): Promise<void> {
    void this.page(this.#viewer).tab.seated.control.setSlowMotion(isOn);
    await this.room.run(1_000);
  }

  /** The session stays open, so that a write needs no quorum to open one first. */
  async #connect(name: string, sid: number): Promise<void> {
    const client = new ZooKeeper(this.page(sid).tab.seated.clientWorld, {
      addresses: [`tab-${sid}`],
    });
    this.#clients.set(name, client);
    void client.exists('/');
    await this.room.run(300);
  }

  async #request(name: string, client: ZooKeeper, words: readonly string[]): Promise<void> {
    const note = (reply: string) => this.#replies.push(`${name}, ${words.join(' ')}: ${reply}`);
    void send(client, words).then(
      () => note('done'),
      (error: unknown) => {
        if (!(error instanceof KeeperError)) throw error;
        note(errorName(error.code));
      },
    );
    await this.room.run(300);
  }
}

function reject(untruth: string): never {
  throw new Error(untruth);
}

function send(client: ZooKeeper, [verb, ...words]: readonly string[]): Promise<unknown> {
  const [path = '', data = '', option = ''] = words;
  switch (verb) {
    case 'create':
      return client.create(path, data, { mode: MODES[option] ?? CreateMode.PERSISTENT });
    case 'set':
      return client.setData(path, data, Number(option || -1));
    case 'multi':
      return client.multi(
        words.map((op) => (op.startsWith('+') ? Op.create(op.slice(1)) : Op.delete(op.slice(1)))),
      );
    case 'close':
      return client.close();
    default:
      throw new Error(`A client cannot ${verb}`);
  }
}

/** Returns the script with what the page shows under each command. Throws if any screen on the way was untrue. */
export async function playExplanations(script: string): Promise<string> {
  const lines = script.split('\n').filter((line) => !line.startsWith(INDENT));
  const played: string[] = [];
  let room: ScriptedRoom | undefined;
  for (const line of lines) {
    played.push(line);
    if (line === '' || line.startsWith('#')) continue;
    if (room === undefined) room = await ScriptedRoom.open(line.split(' ').slice(1));
    else played.push(...(await room.play(line)).map((text) => `${INDENT}${text}`.trimEnd()));
  }
  room?.frames.untruths.forEach(reject);
  return played.join('\n');
}

import { describe, expect, it } from 'vitest';
import { MigratablePipe } from '../../../../src/room/transport/migratablePipe.ts';
import type { Pipe, PipeHandler, PipeMessage } from '../../../../src/room/transport/pipe.ts';
import { SimTime } from '../../../../src/platform/sim/simClock.ts';
import { SimRandom } from '../../../../src/platform/sim/simRandom.ts';

const RUN_COUNT = 3_000;
const LAST = 'last';

/** One end of a path between two tabs. It delivers in order, at any speed, until it is closed or breaks. */
class WayEnd implements Pipe {
  handler: PipeHandler | null = null;
  other: WayEnd | null = null;
  isCut = false;
  readonly #time: SimTime;
  readonly #random: SimRandom;
  #lastMs = 0;
  #over = false;

  constructor(time: SimTime, random: SimRandom) {
    this.#time = time;
    this.#random = random;
  }

  /** Like a data channel, which reports when both ends listen. */
  listen(handler: PipeHandler): void {
    this.handler = handler;
    if (!this.other?.handler) return;
    for (const end of [this, this.other])
      end.#carry(() => end.#notify((listener) => listener.ready?.()));
  }

  send(message: PipeMessage): void {
    const { other } = this;
    if (other === null || this.#over) return;
    this.#carry(() => other.#notify((listener) => listener.message(message)));
  }

  close(): void {
    if (this.#over) return;
    this.#over = true;
    this.#carry(() => this.other?.end('the other side closed the connection'));
  }

  end(reason: string): void {
    this.#notify((listener) => {
      this.#over = true;
      listener.closed(reason);
    });
  }

  #notify(what: (handler: PipeHandler) => void): void {
    if (!this.#over && this.handler !== null) what(this.handler);
  }

  #carry(deliver: () => void): void {
    this.#lastMs = Math.max(this.#lastMs, this.#time.nowMs + this.#random.between(0, 10));
    this.#time.schedule(this.#lastMs - this.#time.nowMs, () => {
      if (!this.isCut) deliver();
    });
  }
}

/** One end of a socket: sends numbers, and reads those of the other end. */
class Owner {
  readonly heard: PipeMessage[] = [];
  socket: Pipe | null = null;
  sentCount = 0;
  closed: string | null = null;
  hasClosed = false;

  readonly handler: PipeHandler = {
    message: (message) => {
      this.heard.push(message);
      // Like a socket whose other end has closed it.
      if (message === LAST) this.#close();
    },
    closed: (reason) => (this.closed = reason),
  };

  write(): void {
    if (!this.isOver) this.socket?.send(Uint8Array.of(this.sentCount++));
  }

  finish(): void {
    if (this.isOver) return;
    this.socket?.send(LAST);
    this.#close();
  }

  get isOver(): boolean {
    return this.hasClosed || this.closed !== null;
  }

  #close(): void {
    this.hasClosed = true;
    this.socket?.close();
  }
}

class Run {
  readonly time = new SimTime();
  readonly random: SimRandom;
  readonly owners = [new Owner(), new Owner()] as const;
  readonly #sockets: readonly [MigratablePipe, MigratablePipe];
  readonly #old: readonly [WayEnd, WayEnd];
  readonly #ways: (readonly [WayEnd, WayEnd])[] = [];

  constructor(seed: number) {
    this.random = new SimRandom(seed);
    this.#old = this.#way();
    const socketOf = (at: 0 | 1): MigratablePipe => {
      const socket = new MigratablePipe(this.#old[at], this.owners[at].handler);
      this.#old[at].handler = socket.oldHandler;
      this.owners[at].socket = socket;
      return socket;
    };
    this.#sockets = [socketOf(0), socketOf(1)];
  }

  /** The second end hears of it later, and may have lost its socket by then. */
  move(): void {
    const [near, far] = this.#sockets;
    if (!near.canMove) return;
    const way = this.#way();
    const name = `${this.#ways.length}`;
    way[0].listen(near.moveTo(name, () => way[0]));
    this.time.schedule(this.random.between(0, 20), () => {
      if (far.canMove) way[1].listen(far.moveTo(name, () => way[1]));
      else way[1].close();
    });
  }

  breakOld(): void {
    this.#break(this.#old);
  }

  breakNew(): void {
    const way = this.#ways.at(-1);
    if (way !== undefined && this.#ways.length > 1) this.#break(way);
  }

  #way(): readonly [WayEnd, WayEnd] {
    const way = [new WayEnd(this.time, this.random), new WayEnd(this.time, this.random)] as const;
    [way[0].other, way[1].other] = [way[1], way[0]];
    this.#ways.push(way);
    return way;
  }

  /** Drops everything from now on. Each end notices at its own time. */
  #break(way: readonly [WayEnd, WayEnd]): void {
    for (const end of way) {
      end.isCut = true;
      this.time.schedule(this.random.between(0, 30), () => end.end('it broke'));
    }
  }
}

/** The state of a socket after its paths may have moved or broken. */
function play(seed: number, mayBreak: boolean): Run {
  const run = new Run(seed);
  const { time, random, owners } = run;
  const at = (what: () => void): void => void time.schedule(random.between(0, 60), what);
  for (let count = random.integer(1, 20); count > 0; count--) at(() => random.pick(owners).write());
  for (let count = random.integer(1, 3); count > 0; count--) at(() => run.move());
  if (random.chance(0.5)) at(() => random.pick(owners).finish());
  if (mayBreak && random.chance(0.5)) at(() => run.breakOld());
  if (mayBreak && random.chance(0.5)) at(() => run.breakNew());
  time.runFor(1_000);
  return run;
}

const numbersOf = (owner: Owner): readonly number[] =>
  owner.heard.flatMap((message) => (typeof message === 'string' ? [] : [...message]));

describe('a socket that moves', () => {
  it('delivers everything in order and closes properly while no path breaks', () => {
    for (let seed = 0; seed < RUN_COUNT; seed++) {
      const { owners } = play(seed, false);
      for (const [index, reader] of owners.entries()) {
        const writer = owners[1 - index];
        if (writer === undefined) throw new Error('there are two');
        const sent = Array.from({ length: writer.sentCount }, (_, number) => number);
        // An end that closes the socket stops reading.
        if (reader.hasClosed && reader.heard.at(-1) !== LAST) {
          expect(numbersOf(reader)).toEqual(sent.slice(0, numbersOf(reader).length));
        } else expect({ seed, numbers: numbersOf(reader) }).toEqual({ seed, numbers: sent });
        expect({ seed, closed: reader.closed }).toEqual({ seed, closed: null });
        expect(reader.hasClosed).toBe(writer.hasClosed);
      }
    }
  });

  it('delivers nothing after a gap and never hangs, whatever breaks', () => {
    let brokenCount = 0;
    for (let seed = 0; seed < RUN_COUNT; seed++) {
      const { owners } = play(seed, true);
      for (const [index, reader] of owners.entries()) {
        const writer = owners[1 - index];
        if (writer === undefined) throw new Error('there are two');
        const numbers = numbersOf(reader);
        expect({ seed, numbers }).toEqual({ seed, numbers: numbers.map((_, number) => number) });
        if (reader.closed !== null) brokenCount++;
        else if (!reader.hasClosed || reader.heard.at(-1) === LAST) {
          expect({ seed, count: numbers.length }).toEqual({ seed, count: writer.sentCount });
        }
        // No end continues after the other knows that the socket is over.
        expect({ seed, isOver: reader.isOver }).toEqual({ seed, isOver: writer.isOver });
      }
    }
    expect(brokenCount).toBeGreaterThan(RUN_COUNT / 10);
  });

  it('breaks when the other end has moved to a path that never opened', () => {
    const owner = new Owner();
    const old = new WayEnd(new SimTime(), new SimRandom(1));
    const socket = new MigratablePipe(old, owner.handler);
    const handler = socket.moveTo('1', () => old);
    handler.closed('it broke');
    expect(owner.closed).toBeNull();
    socket.moveTo('2', () => old);
    socket.oldHandler.message('m1');
    expect(owner.closed).toContain('left for a way that is not there');
  });
});

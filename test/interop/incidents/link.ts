/** A TCP connection with a cable in it that can be pulled: while it is cut, nothing arrives, not even a farewell. */

import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { HOST } from '../frame/serverProcess.ts';

/** Gives the bytes that travel to the target another content of the same length. */
type Rewrite = (chunk: Buffer) => Buffer;

export class Link {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  /** What waits for the cable to be plugged in again. */
  #waiting: (() => void)[] = [];
  #isCut = false;

  private constructor(server: Server) {
    this.#server = server;
  }

  /** Listens on `port` of this machine, or on any free one if that is 0, and passes everything on to `targetPort`. */
  static async open(
    port: number,
    targetPort: number,
    rewrite: Rewrite = (it) => it,
  ): Promise<Link> {
    const server = createServer({ allowHalfOpen: true });
    const link = new Link(server);
    server.on('connection', (near) => {
      link.#adopt(near);
      link.#whenWhole(() => link.#join(near, targetPort, rewrite));
    });
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen(port, HOST, resolve);
    });
    return link;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  cut(): void {
    this.#isCut = true;
    for (const socket of this.#sockets) socket.pause();
  }

  heal(): void {
    this.#isCut = false;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const goOn of waiting) goOn();
    for (const socket of this.#sockets) socket.resume();
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #join(near: Socket, targetPort: number, rewrite: Rewrite): void {
    if (near.destroyed) return;
    const far = connect({ host: HOST, port: targetPort, allowHalfOpen: true });
    this.#adopt(far);
    this.#pass(near, far, rewrite);
    this.#pass(far, near, (chunk) => chunk);
  }

  #pass(from: Socket, to: Socket, rewrite: Rewrite): void {
    from.on('data', (chunk: Buffer) => to.write(rewrite(chunk)));
    from.on('end', () => this.#whenWhole(() => to.end()));
    from.on('close', () => this.#whenWhole(() => to.destroySoon()));
  }

  #adopt(socket: Socket): void {
    this.#sockets.add(socket);
    // An error closes the socket, and that reaches the other end.
    socket.on('error', () => {});
    socket.on('close', () => this.#sockets.delete(socket));
  }

  #whenWhole(run: () => void): void {
    if (this.#isCut) this.#waiting.push(run);
    else run();
  }
}

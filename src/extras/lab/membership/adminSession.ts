/** The super user's session, which sends a run's `reconfig` requests. The session stays open between requests. */

import type { Timer } from '../../../core/ports/clock.ts';
import type { Address } from '../../../core/ports/network.ts';
import type { World } from '../../../core/ports/world.ts';
import {
  type ReconfigRequest,
  writeAuthPacket,
  writeReconfigRequest,
} from '../../../core/wire/clientRequests.ts';
import { OpCode } from '../../../core/wire/opCodes.ts';
import { encodeUtf8 } from '../../../core/wire/utf8.ts';
import { SUPER_USER } from '../../../platform/sim/members.ts';
import { SimClient, type SimReplyCallback } from '../../../platform/sim/simClient.ts';

const CREDENTIALS = { type: 0, scheme: 'digest', auth: encodeUtf8(SUPER_USER.credentials) };

export class AdminSession {
  readonly #world: World;
  readonly #timeoutMs: number;
  readonly #client: SimClient;
  #address: Address | null = null;
  #readTimeout: Timer | null = null;

  constructor(world: World, timeoutMs: number) {
    this.#world = world;
    this.#timeoutMs = timeoutMs;
    this.#client = new SimClient(world, timeoutMs, {
      connected: () => this.#client.authenticate((writer) => writeAuthPacket(writer, CREDENTIALS)),
      lost: () => this.#readTimeout?.cancel(),
      event: () => {},
      heard: () => this.#resetReadTimeout(),
      // Ignore violations that this session observes, as it may with a disabled rule. The lab reports only violations
      // that the run's named clients observe.
      broken: () => {},
    });
  }

  /** Returns whether the session is open on that server. If not, starts to open a new one there. */
  ensureOpen(address: Address): boolean {
    if (address !== this.#address) this.#client.disconnect();
    if (this.#client.idle) {
      this.#address = address;
      // Always start a new session. After an offline recovery, the servers' zxids may be lower than the last one that
      // the old session saw, and they would refuse it.
      this.#client.forgetSession();
      this.#client.connect(address);
      this.#resetReadTimeout();
    }
    return this.#client.connected;
  }

  /** `answered` gets null if no reply arrives within the session timeout. */
  reconfig(request: ReconfigRequest, answered: SimReplyCallback): void {
    const timeout = this.#world.clock.after(this.#timeoutMs, () => this.#client.disconnect());
    this.#client.request(
      OpCode.reconfig,
      (writer) => writeReconfigRequest(writer, request),
      (reply) => {
        timeout.cancel();
        answered(reply);
      },
    );
  }

  /**
   * Disconnects after two thirds of the session timeout without a message, as ZooKeeper clients do. A server without
   * power does not close its connections, so only this timeout reveals it.
   */
  #resetReadTimeout(): void {
    this.#readTimeout?.cancel();
    this.#readTimeout = this.#world.clock.after((this.#timeoutMs * 2) / 3, () =>
      this.#client.disconnect(),
    );
  }
}

/** Packet counts, latencies and reply sizes since the role started (`ServerStats`). */

import { Summary } from '../base/serverMetrics.ts';

/** Last, smallest and largest size; -1 before the first, as in ZooKeeper's BufferStats. */
export class BufferStats {
  last = -1;
  min = -1;
  max = -1;

  add(sizeBytes: number): void {
    this.last = sizeBytes;
    if (this.min === -1 || sizeBytes < this.min) this.min = sizeBytes;
    if (sizeBytes > this.max) this.max = sizeBytes;
  }
}

export class ServerStats {
  /** `Clock.now()` when the role began. */
  readonly startTimeMs: number;

  packetsReceivedCount = 0;
  packetsSentCount = 0;
  /** Failed TLS handshakes. As in ZooKeeper, refused credentials are not counted. */
  authFailedCount = 0;
  /** Flushes that took longer than ZooKeeper's default warning threshold. */
  slowFlushCount = 0;
  /** Connections to the plain client port, from this machine and from others. */
  readonly plainConnectionCounts = { local: 0, remote: 0 };
  /** Whole milliseconds from a request's arrival to its reply. */
  latency = new Summary();
  clientResponse = new BufferStats();

  constructor(startTimeMs: number) {
    this.startTimeMs = startTimeMs;
  }

  /** The `srst` command. */
  reset(): void {
    this.packetsReceivedCount = 0;
    this.packetsSentCount = 0;
    this.latency = new Summary();
    this.clientResponse = new BufferStats();
  }
}

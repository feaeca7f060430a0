/** Statistics of one connection, as `cons` prints them (`ServerCnxn`'s statistics). */

import { Summary } from '../base/serverMetrics.ts';
import { zxid, zxidToString, type Zxid } from '../wire/ids.ts';

export class CnxnStats {
  /** `Clock.wallTime()` when the connection was accepted. */
  readonly establishedMs: number;
  packetsReceivedCount = 0;
  packetsSentCount = 0;
  lastOp = 'NA';
  lastCxid = -1;
  lastZxid = zxid(-1n);
  lastResponseTimeMs = 0;
  lastLatencyMs = 0;
  latency = new Summary();

  constructor(establishedMs: number) {
    this.establishedMs = establishedMs;
  }

  answered(cxid: number, lastZxid: Zxid, op: string, tookMs: number, nowMs: number): void {
    // Special xids, such as a ping's, must not overwrite the last real one.
    if (cxid >= 0) this.lastCxid = cxid;
    this.lastZxid = lastZxid;
    this.lastOp = op;
    this.lastResponseTimeMs = Math.floor(nowMs);
    this.lastLatencyMs = Math.floor(tookMs);
    this.latency.add(this.lastLatencyMs);
  }

  /** The `crst` command. */
  reset(): void {
    Object.assign(this, new CnxnStats(this.establishedMs));
  }

  /** The part of the line from `,lcxid=` (left out before the first request) to the end. */
  latencyText(): string {
    const cxid = this.lastCxid >= 0 ? `,lcxid=0x${this.lastCxid.toString(16)}` : '';
    const { min, average, max } = this.latency;
    return (
      `${cxid},lzxid=${zxidToString(this.lastZxid)},lresp=${this.lastResponseTimeMs}` +
      `,llat=${this.lastLatencyMs},minlat=${min},avglat=${Math.floor(average)},maxlat=${max}`
    );
  }
}

/** A simulated ensemble whose logs can be diagnosed. */

import { LogProbe, logStart } from '../../../../../src/cli/serverLog.ts';
import { isDistributed } from '../../../../../src/core/config/makePeerConfig.ts';
import { type Sid, sid as sidOf } from '../../../../../src/core/wire/ids.ts';
import type { Finding, IncidentInputFile } from '../../../../../src/extras/diagnose/incident.ts';
import { IncidentHost } from '../../../../../src/extras/diagnose/incidentHost.ts';
import { SERVER_TOPICS } from '../../../../../src/platform/sim/simWorld.ts';
import { SimKeptFolders } from '../../../../sim/keptFolders.ts';
import { ScriptedEnsemble } from '../../../../sim/scriptedEnsemble.ts';

const START_MS = Date.UTC(2026, 2, 4);
const CONFIG = { tickTimeMs: 2_000, initLimit: 10, syncLimit: 5 };

/** Each server writes the log of `tabkeeper server`. */
export class LoggedEnsemble extends ScriptedEnsemble {
  readonly logs = new Map<Sid, string[]>();
  readonly #probes = new Map<Sid, LogProbe>();

  constructor(participantCount = 3, seed = 1) {
    super({ seed, participantCount, config: CONFIG, checked: false });
    for (const sid of this.sids) new SimKeptFolders(this.machine(sid).disk);
    this.simulation.subscribe(SERVER_TOPICS, ({ sid, event }) => {
      const probe = this.#probes.get(sid);
      if (probe?.watches(event.topic) === true) probe.emit(event);
    });
  }

  override start(...sids: readonly (Sid | number)[]): void {
    for (const sid of sids.map(sidOf)) {
      const lines = this.logs.get(sid) ?? [];
      this.logs.set(sid, lines);
      const { time } = this.simulation;
      const output = {
        clock: { now: () => time.nowMs, after: time.schedule.bind(time) },
        write: (line: string) =>
          lines.push(`${new Date(START_MS + time.nowMs).toISOString()} ${line}`),
      };
      const config = this.configOf(sid);
      logStart(isDistributed(config) ? config : { ...config, sid: null }, output);
      this.#probes.set(sid, new LogProbe(isDistributed(config) ? sid : sidOf(0), () => {}, output));
      super.start(sid);
    }
  }

  analyse(
    sids: readonly number[] = [...this.logs.keys()].map(Number),
    edit = (text: string) => text,
    others: readonly IncidentInputFile[] = [],
  ) {
    const files = sids.map((sid) => ({
      path: `zk${sid}.log`,
      content: new Blob([edit(`${this.logs.get(sidOf(sid))?.join('\n')}\n`)]),
    }));
    return new IncidentHost().read([...files, ...others], () => {});
  }

  async finding(sids?: readonly number[]): Promise<Finding> {
    return (await this.analyse(sids)).finding;
  }
}

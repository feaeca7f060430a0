/** Collects what only the reported run needs: the servers' events, the znodes, the output and the source lines. */

import type { ProbeRecord } from '../../core/ports/probe.ts';
import type { DataTree } from '../../core/tree/dataTree.ts';
import { sessionId, sid, zxid } from '../../core/wire/ids.ts';
import { FilmRecorder } from '../../events/recording/index.ts';
import { labelOf, nameOfError } from './callText.ts';
import { formatData, shorten } from './formatValue.ts';
import type { AccountStep, Recording, SourceLine, Wait, ZnodeChange } from './results.ts';
import type { Run } from './run.ts';
import { captureSite, findSource } from './sourceLines.ts';
import type { Call, TracedSession } from './trace.ts';

const MAX_OUTPUT_COUNT = 1_000;
const MAX_OUTPUT_LENGTH = 1_000;
/** Maximum number of znodes to track. The whole tracked tree is compared after every write, so it must stay small. */
const MAX_ZNODE_COUNT = 500;
const MAX_CHANGE_COUNT = 20_000;
/**
 * Only this many of a run's first calls, and a tenth as many of its last, get a source line. Reading a stack trace is
 * slow, because test runners map each one through source maps.
 */
const MAX_LOCATED_COUNT = 2_000;
/** A deadlock's recording ends this long after the last thing happened. */
const TAIL_MS = 500;

export class Recorder {
  readonly znodes: ZnodeChange[] = [];
  /** The session of each ephemeral znode, as of its last change. */
  readonly owners = new Map<string, TracedSession | undefined>();
  readonly #run: Run;
  readonly #records: ProbeRecord[] = [];
  readonly #film = new FilmRecorder();
  /** The zxid of each znode's last change. */
  #versions = new Map<string, bigint>();
  #lastZxid = zxid(0n);

  constructor(run: Run) {
    this.#run = run;
  }

  add(record: ProbeRecord): void {
    const run = this.#run;
    const { event } = record;
    const server = Number(record.sid);
    if (event.topic === 'packet' && event.type === 'received') {
      const offsetBytes = run.faults.sentOffset(server, event.connection, event.offsetBytes);
      return this.#keep({ ...record, event: { ...event, offsetBytes } });
    }
    this.#keep(record);
    const isApplied = event.topic === 'txn' && event.type === 'applied';
    if (isApplied && event.zxid > this.#lastZxid && run.ensemble.serving(server)) {
      this.#lastZxid = event.zxid;
      const tree = run.ensemble.memory(server);
      if (tree !== null) this.#compareTree(tree);
    }
  }

  log(client: string | null, text: string): void {
    const { logs } = this.#run.trace;
    if (logs.length >= MAX_OUTPUT_COUNT) return;
    const line =
      logs.length < MAX_OUTPUT_COUNT - 1
        ? { client, text: shorten(text, MAX_OUTPUT_LENGTH), site: captureSite() }
        : { client: null, text: 'Too much output. The rest is left out.', site: null };
    logs.push({ ...this.#run.moment(), ...line });
  }

  /** The end of the part of the run that is worth watching. */
  get endMs(): number {
    const { verdict, time, progressMs, trace } = this.#run;
    if (verdict?.kind !== 'deadlock') return time.nowMs;
    return Math.max(progressMs, trace.sessions.at(-1)?.timeMs ?? 0) + TAIL_MS;
  }

  finish(title: string, account: readonly AccountStep[]): Recording {
    const { trace, settings, startMs } = this.#run;
    const { endMs } = this;
    this.#flush(endMs);
    for (const [index, { timeMs, text }] of account.entries()) {
      const failed = index === account.length - 1;
      const event = {
        topic: 'room',
        type: 'note',
        text: text.replaceAll('`', ''),
        failed,
      } as const;
      this.#film.add({ sid: sid(0), timeMs, wallTimeMs: timeMs, sequence: 0, event });
    }
    return {
      film: [...this.#film.lines({ title, voterCount: settings.servers, self: 0 })].join('\n'),
      startMs,
      endMs,
      clients: trace.statuses,
      waits: this.#waits(),
      faults: trace.faults.map(({ injected }) => injected),
      znodes: this.znodes.filter(({ timeMs }) => timeMs <= endMs),
      output: trace.logs.map(({ timeMs, client, text }) => ({ timeMs, client, text })),
    };
  }

  /**
   * Adds an event to the film. While the program is idle, events are buffered instead: if the run ends in a deadlock,
   * the film leaves out that long idle period.
   */
  #keep(record: ProbeRecord): void {
    this.#records.push(record);
    const { progressMs, timers } = this.#run;
    if (timers.size > 0 || record.timeMs <= progressMs) this.#flush(Infinity);
  }

  #flush(untilMs: number): void {
    for (const record of this.#records.splice(0)) {
      if (record.timeMs <= untilMs) this.#film.add(record);
    }
  }

  #compareTree(tree: DataTree): void {
    if (this.znodes.length >= MAX_CHANGE_COUNT) return;
    const timeMs = this.#run.time.nowMs;
    const versions = new Map<string, bigint>();
    const paths = ['/'];
    for (const path of paths) {
      const node = tree.getNode(path);
      if (node === null || path === '/zookeeper') continue;
      for (const child of [...node.children].sort()) {
        if (paths.length < MAX_ZNODE_COUNT) paths.push(`${path === '/' ? '' : path}/${child}`);
      }
      if (path === '/') continue;
      versions.set(path, node.mzxid);
      if (this.#versions.get(path) === node.mzxid) continue;
      const session = this.#run.sessions.get(sessionId(node.ephemeralOwner));
      this.owners.set(path, session);
      const owner = session?.client ?? null;
      this.znodes.push({ timeMs, path, node: { data: formatData(node.data), owner } });
    }
    for (const [path, version] of this.#versions) {
      if (versions.has(path)) continue;
      if (tree.getNode(path) === null) this.znodes.push({ timeMs, path, node: null });
      else versions.set(path, version);
    }
    this.#versions = versions;
  }

  #waits(): Wait[] {
    const { trace, settings } = this.#run;
    const located = new Set([
      ...trace.calls.slice(0, MAX_LOCATED_COUNT),
      ...trace.calls.slice(-MAX_LOCATED_COUNT / 10),
    ]);
    const sourceOf = (call: Call): SourceLine | null =>
      located.has(call) ? findSource(call.site, settings.sourceFile) : null;
    const calls = trace.calls.flatMap((call): Wait[] => {
      const { client, fromMs, end } = call;
      if (client === null) return [];
      const kind = call.kind === 'local' ? 'request' : call.kind;
      const error = end?.ok === false ? nameOfError(end.error) : null;
      const toMs = end?.timeMs ?? null;
      return [{ client, kind, label: labelOf(call), fromMs, toMs, error, source: sourceOf(call) }];
    });
    const watches = trace.watches.flatMap(({ call, fromMs, toMs }): Wait[] => {
      const { client, subject } = call;
      if (client === null) return [];
      const label = `watch ${subject ?? '/zookeeper/config'}`;
      return [{ client, kind: 'watch', label, fromMs, toMs, error: null, source: sourceOf(call) }];
    });
    return [...calls, ...watches].sort((one, other) => one.fromMs - other.fromMs);
  }
}

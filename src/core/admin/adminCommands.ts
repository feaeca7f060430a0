/** Finds and runs the AdminServer's commands (`Commands`). The host supplies HTTP. */

import { assert } from '../base/assert.ts';
import type { AdminSettings } from '../config/monitoringSettings.ts';
import type { FileEntry } from '../ports/disk.ts';
import type { MonitoredPeer } from '../quorum/runningPeer.ts';
import { readDirectory } from '../storage/dataDirectory.ts';
import { zxidToString } from '../wire/ids.ts';
import { authorize } from './authorization.ts';
import {
  findServing,
  type AdminHost,
  type CommandNames,
  type CommandRequest,
  type CommandResponse,
  type ReportCommand,
  type Serving,
} from './command.ts';
import { ENSEMBLE_COMMANDS, zabState } from './ensembleCommands.ts';
import type { JsonObject } from './json.ts';
import { SERVER_COMMANDS } from './serverCommands.ts';
import { shedConnections } from './shedConnections.ts';

type SnapshotSettings = AdminSettings['snapshots'];

/** A response whose body does not have `command` and `error` yet. */
type Reply = (response: CommandResponse) => void;

interface Command {
  readonly names: CommandNames;
  run(request: CommandRequest, reply: Reply): void;
}

const NOT_SERVING = 'This ZooKeeper instance is not currently serving requests';
const NO_TRACING = 'This server has no trace log, so it has no trace mask';
const NO_RESTORE =
  'This server cannot restore a snapshot while it runs. Stop every server, move its version-2 folders away, and copy the snapshot to <dataDir>/version-2/snapshot.<zxid>, where <zxid> is the last_zxid header of the download without 0x';

const ok = (body: JsonObject): CommandResponse => ({ status: 200, body });
const failure = (status: number, error: string): CommandResponse => ({ status, body: { error } });

export class AdminCommands {
  readonly #peer: MonitoredPeer;
  readonly #host: AdminHost;
  readonly #snapshots: SnapshotSettings;
  readonly #commands: readonly Command[];
  #lastSnapshotMs = -Infinity;

  constructor(peer: MonitoredPeer, host: AdminHost, snapshots: SnapshotSettings) {
    this.#peer = peer;
    this.#host = host;
    this.#snapshots = snapshots;
    const always = (names: CommandNames, respond: () => CommandResponse): Command => ({
      names,
      run: (_, reply) => reply(respond()),
    });
    this.#commands = [
      ...[...SERVER_COMMANDS, ...ENSEMBLE_COMMANDS].map((command) => this.#report(command)),
      always(['zabstate'], () => ok(zabState(findServing(peer)))),
      always(['environment', 'env', 'envi'], () => ok(host.environment)),
      always(['system_properties', 'sysp'], () => ok(host.systemProperties)),
      always(['get_trace_mask', 'gtmk'], () => failure(501, NO_TRACING)),
      always(['set_trace_mask', 'stmk'], () => failure(501, NO_TRACING)),
      this.#guarded(['snapshot', 'snap'], (serving, request, reply) => {
        this.#takeSnapshot(serving, request, reply);
      }),
      this.#guarded(['shed_connections', 'shed'], ({ factory }, { body }, reply) => {
        reply(shedConnections(factory, body));
      }),
      // ZooKeeper's status when restoring is disabled.
      this.#guarded(['restore', 'rest'], (_, __, reply) => reply(failure(503, NO_RESTORE))),
    ];
  }

  /** The commands' primary names, sorted. */
  get names(): readonly string[] {
    return this.#commands.map(({ names }) => names[0]).sort();
  }

  /** Calls `reply` once, perhaps after using the disk. */
  run(request: CommandRequest, reply: (response: CommandResponse) => void): void {
    const command = this.#commands.find(({ names }) => names.includes(request.name));
    if (command === undefined) {
      reply(ok({ command: request.name, error: `Unknown command: ${request.name}` }));
      return;
    }
    command.run(request, (response) => {
      const { body } = response;
      const name = body['command'] ?? command.names[0];
      reply({ ...response, body: { ...body, command: name, error: body['error'] ?? null } });
    });
  }

  /** ZooKeeper's errors from before a command runs repeat the name that was requested. */
  #whileServing(request: CommandRequest, reply: Reply, then: (serving: Serving) => void): void {
    const serving = findServing(this.#peer);
    if (serving === null) reply(ok({ command: request.name, error: NOT_SERVING }));
    else then(serving);
  }

  #report(command: ReportCommand): Command {
    const run = (request: CommandRequest, reply: Reply, files: readonly FileEntry[]): void => {
      this.#whileServing(request, reply, (serving) => {
        reply(ok(command.run({ ...serving, host: this.#host, files })));
      });
    };
    const runWithFiles = (request: CommandRequest, reply: Reply): void => {
      this.#whileServing(request, reply, ({ factory }) => {
        // The role may end meanwhile, so `run` checks again.
        factory.world.disk.list((listed) => {
          if (listed.ok) run(request, reply, listed.value);
          else reply(failure(500, listed.error.message));
        });
      });
    };
    return {
      names: command.names,
      run: command.needsFiles ? runWithFiles : (request, reply) => run(request, reply, []),
    };
  }

  #guarded(
    names: CommandNames,
    run: (serving: Serving, request: CommandRequest, reply: Reply) => void,
  ): Command {
    return {
      names,
      run: (request, reply) => {
        this.#whileServing(request, reply, (serving) => {
          const denial = authorize(serving.server, request);
          if (denial === null) run(serving, request, reply);
          else
            reply({ status: denial.status, body: { command: request.name, error: denial.error } });
        });
      },
    };
  }

  #takeSnapshot({ peer, factory }: Serving, { parameters }: CommandRequest, reply: Reply): void {
    if (!this.#snapshots.isEnabled) {
      reply(failure(503, 'The snapshot command is disabled by admin.snapshot.enabled'));
      return;
    }
    const nowMs = factory.world.clock.now();
    if (nowMs - this.#lastSnapshotMs < this.#snapshots.intervalMs) {
      reply(failure(429, 'The last snapshot was requested too recently'));
      return;
    }
    this.#lastSnapshotMs = nowMs;
    const isStreaming = (parameters.get('streaming') ?? 'true').toLowerCase() === 'true';
    peer.takeSnapshot((result) => {
      if (result.kind !== 'taken') {
        const abandoned = 'The snapshot was abandoned because the server had to resynchronize';
        reply(failure(503, result.kind === 'refused' ? result.reason : abandoned));
        return;
      }
      const { file, sizeBytes } = result;
      const [snapshot] = readDirectory([{ name: file, sizeBytes }]).snapshots;
      assert(snapshot !== undefined, 'a snapshot is named after its zxid');
      const headers = { last_zxid: zxidToString(snapshot.zxid), snapshot_size: String(sizeBytes) };
      reply({ ...ok({}), headers, ...(isStreaming ? { snapshotFile: file } : {}) });
    });
  }
}

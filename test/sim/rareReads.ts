/** Less common reads: child lists and counts, multi-reads, ephemerals and watch management. */

import { writePathRequest, writeReadRequest } from '../../src/core/wire/clientRequests.ts';
import {
  readGetAllChildrenNumberResponse,
  readGetChildren2Response,
  readGetChildrenResponse,
  readGetEphemeralsResponse,
} from '../../src/core/wire/clientResponses.ts';
import { ErrorCode } from '../../src/core/wire/errorCodes.ts';
import { readMultiResponse, writeMultiRequest } from '../../src/core/wire/multiRecords.ts';
import { OpCode } from '../../src/core/wire/opCodes.ts';
import {
  writeAddWatchRequest,
  writeRemoveWatchesRequest,
} from '../../src/core/wire/watchRecords.ts';
import { AddWatchMode, WatcherType } from '../../src/core/wire/watchTypes.ts';
import type { SimRandom } from '../../src/platform/sim/simRandom.ts';
import type { RareContext } from './rareRequests.ts';
import { RecursiveWatch } from './recursiveWatch.ts';
import { SEQUENCE_PARENT } from './treeModel.ts';

export class RareReads {
  readonly watch: RecursiveWatch;
  readonly #context: RareContext;
  readonly #random: SimRandom;

  constructor(context: RareContext, random: SimRandom) {
    this.#context = context;
    this.#random = random;
    this.watch = new RecursiveWatch(context.tree);
  }

  act(): void {
    const reads = [
      () => this.#children(),
      () => this.#childrenNumber(),
      () => this.#ephemerals(),
      () => this.#several(),
      () => this.#unwatch(),
      () => (this.watch.isSet ? this.#childNames() : this.#watchAll()),
    ];
    this.#random.pick(reads)();
  }

  #children(): void {
    const { checker, ask } = this.#context;
    const path = SEQUENCE_PARENT;
    ask(
      OpCode.getChildren2,
      (writer) => writeReadRequest(writer, { path, watch: false }),
      ({ error, zxid, body }) => {
        if (error !== ErrorCode.Ok) return;
        const seen = readGetChildren2Response(body);
        checker.checkChildren(path, zxid, seen.children);
        checker.checkStat(path, zxid, seen.stat);
      },
    );
  }

  #childNames(): void {
    const { checker, ask } = this.#context;
    const path = SEQUENCE_PARENT;
    ask(
      OpCode.getChildren,
      (writer) => writeReadRequest(writer, { path, watch: false }),
      ({ error, zxid, body }) => {
        if (error !== ErrorCode.Ok) return;
        checker.checkChildren(path, zxid, readGetChildrenResponse(body).children);
      },
    );
  }

  #childrenNumber(): void {
    const { checker, tree, ask } = this.#context;
    const path = SEQUENCE_PARENT;
    ask(
      OpCode.getAllChildrenNumber,
      (writer) => writePathRequest(writer, { path }),
      ({ error, zxid, body }) => {
        if (error !== ErrorCode.Ok) return;
        const { totalNumber } = readGetAllChildrenNumberResponse(body);
        const expected = tree.statAt(path, zxid)?.numChildren;
        checker.checkValue(`the number of nodes below ${path}`, zxid, totalNumber, expected);
      },
    );
  }

  #ephemerals(): void {
    const { checker, tree, ask } = this.#context;
    const session = this.#context.sessionId();
    ask(
      OpCode.getEphemerals,
      (writer) => writer.string('/'),
      ({ error, zxid, body }) => {
        if (error !== ErrorCode.Ok) return;
        const seen = [...readGetEphemeralsResponse(body).ephemerals].sort().join();
        checker.checkValue('its ephemerals', zxid, seen, tree.ephemeralsAt(session, zxid).join());
      },
    );
  }

  /** Reads two znodes in one request. Either may be missing. */
  #several(): void {
    const { checker, ask } = this.#context;
    const paths = [this.#anyNode(), this.#anyNode()];
    ask(
      OpCode.multiRead,
      (writer) =>
        writeMultiRequest(
          writer,
          paths.map((path) => ({ type: OpCode.getData, path, watch: false })),
        ),
      ({ error, zxid, body }) => {
        if (error !== ErrorCode.Ok) return;
        readMultiResponse(body).forEach((result, index) => {
          const path = paths[index] ?? '';
          checker.checkNode(path, zxid, result.type === OpCode.getData ? result : null);
        });
      },
    );
  }

  /** Removes a watch, which may not exist. */
  #unwatch(): void {
    const { checker, watches, ask } = this.#context;
    const path = this.#anyNode();
    ask(
      OpCode.removeWatches,
      (writer) => writeRemoveWatchesRequest(writer, { path, type: WatcherType.Data }),
      ({ error, zxid }) => {
        if (error !== ErrorCode.Ok && error !== ErrorCode.NoWatcher) return;
        checker.checkValue(
          `a watch on ${path}`,
          zxid,
          error === ErrorCode.Ok,
          watches.unwatchData(path),
        );
      },
    );
  }

  #watchAll(): void {
    const mode = AddWatchMode.PERSISTENT_RECURSIVE;
    this.#context.ask(
      OpCode.addWatch,
      (writer) => writeAddWatchRequest(writer, { path: SEQUENCE_PARENT, mode }),
      ({ error, zxid }) => {
        if (error !== ErrorCode.Ok) return;
        this.#context.note('client: watches all below a node');
        this.watch.setAt(zxid);
      },
    );
  }

  #anyNode(): string {
    return this.#context.nodes.current(this.#random);
  }
}

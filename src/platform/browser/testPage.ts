/** A tab's side of a Playwright test: applies the test's settings and failpoints, and reports events to it. Loaded only in tests. */

import { formatFilmRecord } from '../../events/film/film.ts';
import { isRare } from '../../events/thinning.ts';
import type { FailpointStep } from '../../faults/failpoints.ts';
import { getRoomRight, type RoomLink } from '../../room/membership/invites/roomLink.ts';
import type { ServerWorker } from './serverWorker.ts';
import type { TabServer } from './tabServer.ts';
import type { TestReport, TestSetup } from './testContract.ts';

export class TabTest {
  readonly #link: RoomLink;
  readonly #worker: ServerWorker;
  readonly #setup: TestSetup;
  /** Resolves when the test has received the last report, and so all earlier ones. */
  #reported: Promise<unknown> | undefined;

  private constructor(link: RoomLink, worker: ServerWorker, setup: TestSetup) {
    this.#link = link;
    this.#worker = worker;
    this.#setup = setup;
  }

  /** Returns null unless the test has opened this room as an ensemble. */
  static async join(link: RoomLink, worker: ServerWorker): Promise<TabTest | null> {
    const setup = (await globalThis.tabkeeperTestProcess?.(link.room)) ?? null;
    return setup === null ? null : new TabTest(link, worker, setup);
  }

  /** Call before the server starts. */
  seated(sid: number): void {
    const { settings, topics, failpoints } = this.#setup;
    this.#worker.setTestOptions({ settings, topics });
    const [, step] = failpoints.find(([server]) => server === sid) ?? [];
    if (step !== undefined && this.#mayControl) void this.#worker.setFailpoint(sid, step);
    this.#report({ kind: 'seated', sid });
  }

  started(server: TabServer): void {
    const { sid } = server;
    this.#worker.onTestNotification = (notification) => {
      if (notification.kind === 'testEvents') this.#report({ ...notification, kind: 'events' });
      else void this.#crash(server, notification.step, notification.isCurrentRun);
    };
    server.eventSharing.listen(({ records }) => {
      const lines = records
        .filter(({ event }) => globalThis.tabkeeperFilmData === true || isRare(event))
        .flatMap((record) => formatFilmRecord(record) ?? []);
      if (lines.length > 0) this.#report({ kind: 'film', lines });
    });
    globalThis.tabkeeperTestPage = {
      flushEvents: async () => {
        await this.#worker.flushEvents();
        await this.#reported;
      },
      setFailpoint: async (step) => {
        if (step !== null && !this.#mayControl) {
          throw new Error(`the tab of server ${sid} needs the control right for a failpoint`);
        }
        await this.#worker.setFailpoint(sid, step);
      },
    };
  }

  get #mayControl(): boolean {
    return getRoomRight(this.#link) === 'control';
  }

  /** The halted server is crashed by an ordinary fault, which the room shows and heals like any other. */
  async #crash(server: TabServer, step: FailpointStep, isCurrentRun: boolean): Promise<void> {
    const { sid } = server;
    if (isCurrentRun && server.running) {
      let stopListening = (): void => {};
      const down = new Promise<void>((resolve) => {
        stopListening = server.onChange(() => server.running || resolve());
      });
      const refusal = await server.roomControl.fault(`crash ${sid}`, this.#setup.faultMs);
      if (refusal !== null) this.#worker.fault({ type: 'crash' });
      await down;
      stopListening();
    }
    this.#report({ kind: 'reached', sid, step });
  }

  #report(report: TestReport): void {
    this.#reported = globalThis.tabkeeperTestProcess?.(this.#link.room, report);
  }
}

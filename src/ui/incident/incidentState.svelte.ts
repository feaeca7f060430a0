/** The state of the incident view: the files in their Worker, what they tell, and what the person has corrected. */

import { proxy } from 'comlink';
import { errorMessage } from '../../core/base/errors.ts';
import type {
  Corrections,
  IncidentInputFile,
  Incident,
  IncidentAnalyzer,
  LogLineLocation,
  LogExcerpt,
} from '../../inspect/logs/incident.ts';
import { counted } from '../../events/sentence.ts';
import { OwnWorker } from '../scheduling/ownWorker.ts';
import { isCancelled, WorkState } from '../scheduling/work.svelte.ts';
import { IncidentFilm } from './incidentFilm.ts';
import { localZoneMinutes } from './zones.ts';

interface Opened {
  readonly incident: Incident;
  readonly film: IncidentFilm;
}

export class IncidentState {
  /** Null until everything is read. */
  opened: Opened | null = $state.raw(null);
  /** Why nothing can be shown, in words for people. */
  problem: string | null = $state(null);
  isCancelled = $state(false);
  readonly work = new WorkState();
  #corrections: Corrections = {
    servers: {},
    offsetsMs: {},
    zoneMinutes: localZoneMinutes(),
  };
  readonly #worker: OwnWorker<IncidentAnalyzer>;

  constructor(makeWorker: () => Worker) {
    this.#worker = new OwnWorker<IncidentAnalyzer>(makeWorker);
  }

  close(): void {
    this.work.cancel();
    this.#worker.end();
  }

  async read(files: readonly IncidentInputFile[]): Promise<void> {
    const totalBytes = files.reduce((sum, { content }) => sum + content.size, 0);
    await this.#attempt(`Reading ${counted(files.length, 'file')}`, totalBytes, (progress) =>
      this.#worker.remote.read([...files], proxy(progress)),
    );
  }

  /** Reads everything again with what the person knows better. */
  async correct(better: Partial<Corrections>): Promise<void> {
    const { servers, offsetsMs, zoneMinutes } = this.#corrections;
    this.#corrections = {
      servers: { ...servers, ...better.servers },
      offsetsMs: { ...offsetsMs, ...better.offsetsMs },
      zoneMinutes: better.zoneMinutes ?? zoneMinutes,
    };
    await this.#attempt('Putting it in order again', null, () =>
      this.#worker.remote.correct(this.#corrections),
    );
  }

  linesAround(
    place: LogLineLocation,
    beforeCount: number,
    afterCount: number,
  ): Promise<LogExcerpt> {
    return this.#worker.answer(this.#worker.remote.linesAround(place, beforeCount, afterCount));
  }

  async #attempt(
    label: string,
    totalCount: number | null,
    task: (progress: (doneBytes: number, totalBytes: number) => void) => Promise<Incident>,
  ): Promise<void> {
    try {
      const incident = await this.work.run(label, totalCount, ({ signal, progress }) =>
        this.#worker.answer(task(progress), signal),
      );
      this.opened = { incident, film: new IncidentFilm(incident) };
    } catch (error) {
      this.opened = null;
      this.isCancelled = isCancelled(error);
      if (!this.isCancelled) this.problem = errorMessage(error);
    }
  }
}

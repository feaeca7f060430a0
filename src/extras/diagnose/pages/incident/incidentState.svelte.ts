/** The analysis of an incident: the files in their Worker, the result, and the user's corrections. */

import { proxy } from 'comlink';
import { errorMessage } from '../../../../core/base/errors.ts';
import type {
  Corrections,
  IncidentInputFile,
  Incident,
  IncidentAnalyzer,
  LogLineLocation,
  LogExcerpt,
} from '../../incident.ts';
import { counted } from '../../../../events/narration/index.ts';
import { OwnWorker } from '../../../../ui/base/scheduling/ownWorker.ts';
import { isCancelled, WorkState } from '../../../../ui/base/scheduling/work.svelte.ts';
import { IncidentReplay } from './incidentReplay.ts';
import { localZoneMinutes } from './timeZones.ts';

interface AnalysisResult {
  readonly incident: Incident;
  readonly replay: IncidentReplay;
}

export class IncidentState {
  /** Null until everything is read. */
  result: AnalysisResult | null = $state.raw(null);
  error: string | null = $state(null);
  wasCancelled = $state(false);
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
    await this.#analyse(`Reading ${counted(files.length, 'file')}`, totalBytes, (progress) =>
      this.#worker.remote.read([...files], proxy(progress)),
    );
  }

  /** Analyses the files again with these corrections added. */
  async correct(changes: Partial<Corrections>): Promise<void> {
    const { servers, offsetsMs, zoneMinutes } = this.#corrections;
    this.#corrections = {
      servers: { ...servers, ...changes.servers },
      offsetsMs: { ...offsetsMs, ...changes.offsetsMs },
      zoneMinutes: changes.zoneMinutes ?? zoneMinutes,
    };
    await this.#analyse('Analysing again', null, () =>
      this.#worker.remote.correct(this.#corrections),
    );
  }

  linesAround(location: LogLineLocation, count: number): Promise<LogExcerpt> {
    return this.#worker.answer(this.#worker.remote.linesAround(location, count, count));
  }

  filePath({ file }: LogLineLocation): string {
    return this.result?.incident.files[file]?.path ?? '';
  }

  fileName(location: LogLineLocation): string {
    return this.filePath(location).replace(/.*\//, '');
  }

  async #analyse(
    label: string,
    totalCount: number | null,
    task: (progress: (doneBytes: number, totalBytes: number) => void) => Promise<Incident>,
  ): Promise<void> {
    try {
      const incident = await this.work.run(label, totalCount, ({ signal, progress }) =>
        this.#worker.answer(task(progress), signal),
      );
      this.result = { incident, replay: new IncidentReplay(incident) };
    } catch (error) {
      this.result = null;
      this.wasCancelled = isCancelled(error);
      if (!this.wasCancelled) this.error = errorMessage(error);
    }
  }
}

/** The samples on the Inspect page. `scripts/build/samples.mjs` records their files from simulated runs. */

import { fromBase64 } from '../../room/membership/invites/encoding.ts';
import type { FoundFile } from '../../ui/base/util/droppedFiles.ts';
import { loadPart } from '../../ui/base/util/loadPart.ts';

export interface Sample {
  readonly title: string;
  readonly description: string;
  /** Shown above the opened sample. */
  readonly note: string;
  /** The question to answer. It is the headline of the opened sample. */
  readonly task?: string;
  /** The znode to select first. The sample opens at its last change. */
  readonly selectedPath?: string;
  load(): Promise<readonly FoundFile[]>;
}

export const SAMPLE_INCIDENT: Sample = {
  title: 'Sample incident',
  description: 'The leader changed without warning. Three server logs show why.',
  note: 'Sample logs from a simulation of three Tabkeeper servers.',
  async load() {
    const { default: logs } = await loadPart(
      'the sample',
      () => import('./samples/incident.json'),
      { isAction: true },
    );
    return Object.entries(logs).map(([path, lines]) => toFile(path, `${lines.join('\n')}\n`));
  },
};

export const SAMPLE_DIRECTORY: Sample = {
  title: 'Sample data directory',
  description: 'Someone broke a configuration znode. Find out who did it, and when.',
  task: 'Who set poolSize to 0?',
  note: 'Find out in this sample from a simulation.',
  selectedPath: '/app/config',
  async load() {
    const { default: files } = await loadPart(
      'the sample',
      () => import('./samples/dataDirectory.json'),
      { isAction: true },
    );
    return Object.entries(files).map(([path, base64]) => toFile(path, fromBase64(base64)));
  },
};

const toFile = (path: string, content: BlobPart): FoundFile => ({
  path,
  file: new File([content], path),
});

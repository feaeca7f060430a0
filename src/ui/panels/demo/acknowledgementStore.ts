/** Keeps the latest acknowledged job of this browser's workers, so that a loss is also noticed after a reload. */

import {
  anyText,
  listOf,
  readOrNull,
  shape,
  tryParseJson,
  whole,
} from '../../../core/wire/fieldCodec.ts';
import type { Acknowledgement } from '../../../room/demo/jobs.ts';
import type { AcknowledgementStore } from '../../../room/demo/workerHost.ts';
import { tryToKeep } from '../../base/util/siteData.ts';

const storedField = listOf(
  shape<Acknowledgement>({ worker: anyText, job: whole, counter: anyText }),
);

export function openAcknowledgementStore(room: string): AcknowledgementStore {
  const key = `tabkeeper/${room}/demo-jobs.1`;
  /** The latest job, while the storage is too full for it. */
  let unsaved: Acknowledgement | null = null;
  function readWith(latest: Acknowledgement | null): readonly Acknowledgement[] {
    const stored = readOrNull(storedField, tryParseJson(localStorage.getItem(key) ?? '')) ?? [];
    if (latest === null) return stored;
    return [...stored.filter(({ worker }) => worker !== latest.worker), latest];
  }
  return {
    read: () => readWith(unsaved),
    save: (latest) => {
      unsaved = tryToKeep(key, JSON.stringify(readWith(latest))) ? null : latest;
    },
  };
}

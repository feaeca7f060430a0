/** Keeps the latest acknowledged job of this browser's workers, so that a loss is also noticed after a reload. */

import {
  anyText,
  listOf,
  readOrNull,
  shape,
  tryParseJson,
  whole,
} from '../../core/wire/fieldCodec.ts';
import type { Acknowledgement } from '../../room/demo/jobs.ts';
import type { AcknowledgementStore } from '../../room/demo/workerHost.ts';

const storedField = listOf(
  shape<Acknowledgement>({ worker: anyText, job: whole, counter: anyText }),
);

export function openAcknowledgementStore(room: string): AcknowledgementStore {
  const key = `tabkeeper/${room}/demo-jobs.1`;
  const read = (): readonly Acknowledgement[] =>
    readOrNull(storedField, tryParseJson(localStorage.getItem(key) ?? '')) ?? [];
  return {
    read,
    save: (latest) => {
      const others = read().filter(({ worker }) => worker !== latest.worker);
      localStorage.setItem(key, JSON.stringify([...others, latest]));
    },
  };
}

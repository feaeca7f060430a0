/**
 * Records the film of one run. The run's account is known only after the run, so each of its steps is added later, at
 * the time that it describes.
 */

import { createHash } from 'node:crypto';
import { relative } from 'node:path';
import type { PresenceVerb, ProbeRecord, RoomEvent } from '../../../../core/ports/probe.ts';
import { sid } from '../../../../core/wire/ids.ts';
import { FilmRecorder } from '../../../../events/recording/index.ts';
import { presenceEvent } from '../../../../faults/presence.ts';
import { nodeClock } from '../../../../platform/node/nodeClock.ts';
import { saveFilmText } from '../../../../testing/filmFiles.ts';
import { SERVER_COUNT } from './options.ts';

export interface Step {
  readonly timeMs: number;
  readonly text: string;
}

export class RunFilm {
  readonly #recorder = new FilmRecorder();
  #hasEnded = false;

  add(record: ProbeRecord): void {
    if (!this.#hasEnded) this.#recorder.add(record);
  }

  addPresence(server: number, verb: PresenceVerb): void {
    this.add(roomRecord(presenceEvent(server, verb), nodeClock.now()));
  }

  /** Stops recording, so that the cleanup is left out. */
  end(): void {
    this.#hasEnded = true;
  }

  /** Returns the file's path, relative to the working directory. */
  async save(title: string, account: readonly Step[]): Promise<string> {
    for (const [index, { timeMs, text }] of account.entries()) {
      const failed = index === account.length - 1;
      this.#recorder.add(
        roomRecord({ topic: 'room', type: 'note', text: text.replaceAll('`', ''), failed }, timeMs),
      );
    }
    const film = [...this.#recorder.lines({ title, voterCount: SERVER_COUNT, self: 0 })].join('\n');
    const hash = createHash('sha256').update(film).digest('hex').slice(0, 8);
    return relative(process.cwd(), await saveFilmText(`explore ${hash}`, film));
  }
}

function roomRecord(event: RoomEvent, timeMs: number): ProbeRecord {
  const wallTimeMs = Math.round(nodeClock.wallTime() - nodeClock.now() + timeMs);
  return { sid: sid(0), timeMs, wallTimeMs, sequence: 0, event };
}

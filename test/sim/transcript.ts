/**
 * A transcript is a lab run with the events that followed each command indented under it. Playing it returns the same
 * text with the events of this run, followed by the final state of the servers and their tree.
 */

import type { LabClientEvent } from '../../src/extras/lab/labClient.ts';
import { Playback } from '../../src/extras/lab/playback.ts';
import { parseSharedRun } from '../../src/extras/lab/sharedRun.ts';
import type { SimEnsemble } from '../../src/platform/sim/ensemble.ts';
import { recordText, type Shown } from './recordText.ts';
import { checkTreesEqual } from './treeImage.ts';

const INDENT = '  ';
/** Virtual time that passes after the last command. */
const SETTLE_MS = 3_000;
/** Any line with a time, except the `here` marker of a shared run. */
const COMMAND_LINE = /^@(?!.* here(?: \w+)?$)/;

/** `shown`: kinds of lines to include besides packets. @throws RunTextError if the text is not a valid run */
export async function playTranscript(
  source: string,
  shown: readonly Shown[] = [],
): Promise<string> {
  const lines = source.split('\n').filter((line) => !line.startsWith(INDENT));
  const { run } = parseSharedRun(lines.join('\n'));
  const kinds = new Set<Shown>(['packets', ...shown]);
  const output: string[][] = run.commands.map(() => []);
  let isRecording = true;
  let lastStatus = '';

  const print = (text: string | null): void => {
    if (text !== null) output[playback.position.commandCount - 1]?.push(INDENT + text);
  };
  const printEvent = (text: string | null): void => {
    const command = run.commands[playback.position.commandCount - 1]?.command ?? '';
    // A load's hundreds of writes would bury everything else.
    if (isRecording && !command.startsWith('load ')) print(text);
  };
  const playback = new Playback(run, {
    // Room events only repeat the commands.
    record: (record) =>
      printEvent(record.event.topic === 'room' ? null : recordText(record, kinds)),
    client: (name, news) => printEvent(replyText(name, news)),
    broken: (message) => {
      throw new Error(message);
    },
  });
  const { ensemble } = playback.world;
  const playUntil = (timeMs: number): void => {
    playback.playUntil(timeMs);
    const status = ensemble.sids.map((sid) => `${sid} ${ensemble.describe(sid)}`).join('; ');
    if (status !== lastStatus) print(`status: ${status}`);
    lastStatus = status;
  };

  // Stop just before each command, to report the state that the previous one led to.
  for (const { timeMs } of run.commands.slice(1)) playUntil(timeMs - 0.001);
  playUntil((run.commands.at(-1)?.timeMs ?? 0) + SETTLE_MS);
  isRecording = false;
  if (ensemble.leader() !== null) print(await treeText(ensemble));

  return lines
    .flatMap((line) => (COMMAND_LINE.test(line) ? [line, ...(output.shift() ?? [])] : [line]))
    .join('\n');
}

function replyText(name: string, news: LabClientEvent): string | null {
  if (news.type !== 'answered') return null;
  const { request, outcome } = news;
  const result = outcome.kind === 'refused' ? outcome.error : outcome.kind;
  const data = outcome.kind === 'done' && request.op === 'read' ? ` "${outcome.text}"` : '';
  return `${name}: ${request.op} ${request.path}: ${result}${data}`;
}

/** Throws if the running servers have different trees. */
async function treeText(ensemble: SimEnsemble): Promise<string> {
  const znodes = [...(await checkTreesEqual(ensemble))]
    .filter(([path]) => path !== '/' && !path.startsWith('/zookeeper'))
    .map(([path, { stat }]) => `${path} (version ${stat.version})`);
  return `same tree on ${ensemble.running.join(', ')}: ${znodes.join(', ') || 'empty'}`;
}

/** Adds evidence and causes from the saved output of `mntr`, `srvr`, `stat` and `cons`. Pure. */

import { counted } from '../../../events/narration/index.ts';
import { FAILURES } from '../failures.ts';
import type { Cause, CauseKind, Clue, Span } from '../incident.ts';
import type { ServerLane } from '../lanes.ts';
import type { StatusLine, StatusFile } from '../supportFiles.ts';
import { formatClueSeconds } from './clues.ts';
import type { Diagnosis } from './guesses.ts';
import type { MergedLog } from './mergedLog.ts';

/** A healthy server has fewer outstanding requests. */
const MANY_WAITING_COUNT = 10;
/** Number of outstanding requests at which clients notice delays. */
const TOO_MANY_WAITING_COUNT = 100;
const SLOW_MS = 1_000;
/** A maximum latency below this is evidence against a slow disk. */
const QUICK_MS = 100;
/** The default of `maxClientCnxns`. */
const DEFAULT_CONNECTION_LIMIT = 60;
const SHOWN_HOSTS_COUNT = 3;
/** At this fraction of the file descriptor limit, connections are about to be refused. */
const FULL_FRACTION = 0.95;
const SLOW_KINDS: ReadonlySet<CauseKind> = new Set(['slowDisk', 'fullDisk', 'pause']);

interface Status {
  readonly file: number;
  /** Null if the server that the status came from is unknown. */
  readonly lane: ServerLane | null;
  readonly parsed: StatusFile;
}

export function addStatusEvidence(
  causes: readonly Diagnosis[],
  log: MergedLog,
): readonly Diagnosis[] {
  const statuses = statusesIn(log);
  const better = causes.map((cause) => withClues(cause, statuses));
  const has = (...kinds: readonly CauseKind[]): boolean =>
    causes.some(({ kind }) => kinds.includes(kind));
  const [first] = log.all;
  if (first === undefined) return better;
  const span = { fromMs: first.atMs, toMs: log.endMs };
  return [
    ...better,
    ...(has('tooManyConnections')
      ? []
      : statuses.flatMap((status) => nearConnectionLimit(status, span))),
    ...(has(...SLOW_KINDS) ? [] : statuses.flatMap((status) => overloaded(status, span))),
  ];
}

const statusesIn = ({ supportFiles, lanes }: MergedLog): readonly Status[] =>
  supportFiles.flatMap(({ file, owner, parsed }) =>
    parsed.kind === 'status'
      ? [{ file, parsed, lane: lanes.find(({ server }) => server === owner.server) ?? null }]
      : [],
  );

function withClues(cause: Cause, statuses: readonly Status[]): Cause {
  if (cause.kind === 'tooManyConnections') {
    const clues = statuses.flatMap((status) => [...hostClues(status), ...fileClues(status)]);
    return { ...cause, evidence: [...cause.evidence, ...clues] };
  }
  if (!SLOW_KINDS.has(cause.kind)) return cause;
  const own = statuses.filter(({ lane }) => lane !== null && cause.servers.includes(lane.server));
  return {
    ...cause,
    evidence: [...cause.evidence, ...own.flatMap(slowClues)],
    against: [...cause.against, ...(cause.kind === 'slowDisk' ? own.flatMap(quickClues) : [])],
  };
}

function slowClues(status: Status): readonly Clue[] {
  const { outstanding, maxLatencyMs } = status.parsed;
  return [
    ...(outstanding !== null && outstanding.value >= MANY_WAITING_COUNT
      ? [
          clueOf(
            `${counted(outstanding.value, 'request')} waited when its status was saved.`,
            status,
            outstanding,
          ),
        ]
      : []),
    ...(maxLatencyMs !== null && maxLatencyMs.value >= SLOW_MS
      ? [
          clueOf(
            `Its slowest request took ${formatClueSeconds(maxLatencyMs.value)}.`,
            status,
            maxLatencyMs,
          ),
        ]
      : []),
  ];
}

function quickClues(status: Status): readonly Clue[] {
  const { maxLatencyMs } = status.parsed;
  if (maxLatencyMs === null || maxLatencyMs.value >= QUICK_MS) return [];
  const text = `Its saved status shows that no request took longer than ${maxLatencyMs.value} ms.`;
  return [clueOf(text, status, maxLatencyMs)];
}

function hostClues(status: Status): readonly Clue[] {
  const most = [...status.parsed.connections].sort(([, one], [, other]) => other.value - one.value);
  return most
    .slice(0, SHOWN_HOSTS_COUNT)
    .map(([host, count]) =>
      clueOf(
        `${host} has ${counted(count.value, 'connection')} open to ${nameOf(status)}.`,
        status,
        count,
      ),
    );
}

function fileClues(status: Status): readonly Clue[] {
  const { openFiles, maxFiles } = status.parsed;
  if (openFiles === null || maxFiles === null) return [];
  const text = `${nameOf(status)} uses ${openFiles.value} of ${maxFiles.value} file descriptors.`;
  return [clueOf(text.charAt(0).toUpperCase() + text.slice(1), status, openFiles)];
}

/** Reports a server that is close to a connection limit, although no log shows a refusal. */
function nearConnectionLimit(status: Status, span: Span): readonly Cause[] {
  const { connections, openFiles, maxFiles } = status.parsed;
  const [most] = [...connections].sort(([, one], [, other]) => other.value - one.value);
  const shared = {
    kind: 'tooManyConnections',
    servers: serversOf(status),
    span,
    against: [],
  } as const;
  if (
    openFiles !== null &&
    maxFiles !== null &&
    openFiles.value >= FULL_FRACTION * maxFiles.value
  ) {
    return [
      {
        ...shared,
        certainty: 'likely',
        basis: 'loggedReason',
        title: `There are hardly any file descriptors left for ${nameOf(status)}.`,
        text: 'Each connection takes one, and so does each file. Without one, a server accepts no clients and cannot write.',
        remedy: FAILURES.outOfFiles.remedy,
        evidence: [...fileClues(status), ...hostClues(status)],
      },
    ];
  }
  if (most === undefined || most[1].value < DEFAULT_CONNECTION_LIMIT) return [];
  return [
    {
      ...shared,
      certainty: 'possible',
      basis: 'guess',
      title: `${most[0]} has ${most[1].value} connections open to ${nameOf(status)}.`,
      text: `Unless maxClientCnxns says otherwise, a server refuses more than ${DEFAULT_CONNECTION_LIMIT} from one address.`,
      remedy: 'Reuse one client per process, or raise maxClientCnxns.',
      evidence: hostClues(status),
    },
  ];
}

function overloaded(status: Status, span: Span): readonly Cause[] {
  const { outstanding } = status.parsed;
  if (outstanding === null || outstanding.value < TOO_MANY_WAITING_COUNT) return [];
  return [
    {
      kind: 'slowDisk',
      certainty: 'possible',
      basis: 'guess',
      title: `${outstanding.value} requests waited at ${nameOf(status)}.`,
      text: 'It could not keep up with its clients. The usual reasons are a slow disk and too many writes.',
      remedy: 'Check disk latency with iostat -x, and find the busiest clients with cons.',
      servers: serversOf(status),
      span,
      evidence: slowClues(status),
      against: quickClues(status),
    },
  ];
}

const nameOf = ({ lane }: Status): string =>
  lane === null ? 'a server' : lane.name.replace(/^Server/, 'server');

const serversOf = ({ lane }: Status): readonly number[] => (lane === null ? [] : [lane.server]);

const clueOf = (text: string, { file, lane }: Status, { line, text: shown }: StatusLine): Clue => ({
  text,
  atMs: null,
  server: lane?.server ?? null,
  place: { file, line, text: shown },
});

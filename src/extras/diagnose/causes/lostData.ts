/** Compares each server's successive starts, and reports data that went backwards. Pure. */

import { majorityOf } from '../../../events/recording/index.ts';
import { counterOf, epochOf, type Zxid, zxidToString } from '../../../core/wire/ids.ts';
import type { Cause } from '../incident.ts';
import { capitalized, createLineClue, formatLaneNames } from './clues.ts';
import { computeTimeSpan, groupBy, sampleEvenly, splitIntoBursts } from './grouping.ts';
import type { MergedLog, Occurrence } from './mergedLog.ts';
import { firstBetween } from './timeSearch.ts';

/** Servers that lose their data this close together have one cause. */
const SAME_LOSS_MS = 10 * 60_000;

/** The entry that shows which data a server found when it started. */
interface Loss extends Occurrence {
  readonly zxid: Zxid;
  /** The earlier entry that shows that the server had more data. */
  readonly before: Occurrence;
  /** A crash before a flush would also explain the missing data. */
  readonly isDoubtful: boolean;
}

export function diagnoseLostData(log: MergedLog): readonly Cause[] {
  const losses = log.lanes
    .flatMap((lane) => {
      const history = new DataHistory();
      // Remove duplicate entries, because a file may contain the same lines twice.
      const entries = groupBy(log.entriesOf(lane), ({ atMs, fact }) => `${atMs} ${fact.text}`);
      for (const [entry] of entries) history.add(entry);
      return history.losses;
    })
    .sort((one, other) => one.atMs - other.atMs);
  return splitIntoBursts(losses, SAME_LOSS_MS).map((burst) => causeOf(burst, log));
}

/** What one server's log shows about its data directory. */
class DataHistory {
  readonly losses: Loss[] = [];
  /**
   * The last transaction that is known to be in the server's files. A zxid in memory can be ahead
   * of the files.
   */
  #stored: { readonly zxid: Zxid; readonly entry: Occurrence } | null = null;
  /** An entry that shows that the server had at least one transaction. */
  #written: Occurrence | null = null;
  #served: Occurrence | null = null;
  #previous: Occurrence | null = null;
  #lastOfRun: Occurrence | null = null;
  #loadedZxid = 0n;
  #startMs = Infinity;
  #isStarting = false;

  add(entry: Occurrence): void {
    const { event } = entry;
    switch (event.type) {
      case 'started':
        this.#isStarting = true;
        this.#startMs = entry.atMs;
        this.#lastOfRun = this.#previous;
        break;
      // Versions before 3.6 do not log which zxid they loaded. The first vote or snapshot after the
      // start shows it instead.
      case 'loaded':
      case 'electionStarted':
      case 'snapshotStarted':
        // An observer's vote has no real zxid.
        if (event.zxid < -1n) break;
        if (this.#isStarting) this.#compare(entry, event.zxid);
        if (isTransaction(event.zxid)) this.#written = entry;
        break;
      case 'logCreated':
        this.#stored = { zxid: event.zxid, entry };
        this.#written = entry;
        break;
      case 'sessionOpened':
      case 'sessionExpired':
        this.#written = entry;
        break;
      case 'serving':
        this.#served = entry;
        break;
      case 'syncReceived':
        this.#isStarting = false;
        if (event.sync === 'DIFF') break;
        this.#stored = null;
        if (event.zxid === null || !isTransaction(event.zxid)) this.#written = null;
        break;
      case 'diskFailed':
        if (this.#stored?.entry.event.type === 'logCreated') this.#stored = null;
        break;
      case 'restored':
        // ZooKeeper's restore procedure starts with an empty directory, so this run's empty start
        // was not a loss.
        if ((this.losses.at(-1)?.atMs ?? -Infinity) >= this.#startMs) this.losses.pop();
        this.#stored = null;
        this.#written = entry;
        break;
      default:
        return;
    }
    this.#previous = entry;
  }

  #compare(entry: Occurrence, zxid: Zxid): void {
    const { event } = entry;
    const stored = this.#stored;
    const isNewDirectory = event.type === 'loaded' && event.isNewDirectory === true;
    const before =
      (stored !== null && zxid < stored.zxid ? stored.entry : null) ??
      (zxid <= 0n ? this.#written : null) ??
      (isNewDirectory ? this.#served : null);
    if (before !== null) {
      const isDoubtful = zxid > 0n && zxid >= this.#loadedZxid && before === this.#lastOfRun;
      this.losses.push({ ...entry, zxid, before, isDoubtful });
    }
    this.#isStarting = false;
    this.#loadedZxid = zxid;
    this.#stored = zxid > 0n ? { zxid, entry } : null;
    this.#written = this.#served = null;
  }
}

/**
 * Whether the zxid belongs to a real transaction. A zxid with counter 0 only marks the start of an
 * epoch, and is in no transaction log.
 */
const isTransaction = (zxid: Zxid): boolean => zxid > 0n && counterOf(zxid) > 0n;

function causeOf(losses: readonly Loss[], log: MergedLog): Cause {
  const lanes = log.lanes.filter((lane) => losses.some((loss) => loss.lane === lane));
  const names = capitalized(formatLaneNames(lanes));
  const isEmpty = losses.every(({ zxid }) => zxid <= 0n);
  const isProven = isEmpty && losses.some(({ before }) => before.event.type !== 'serving');
  const otherwise = losses.every(({ isDoubtful }) => isDoubtful) ? 'possible' : 'likely';
  const isMinority = lanes.length < majorityOf(log.voterCountAt(computeTimeSpan(losses).toMs));
  const isRecovered = isMinority && losses.every((loss) => hasCaughtUp(loss, log));
  const cause: Cause = {
    kind: 'lostData',
    certainty: isProven ? 'certain' : otherwise,
    basis: isProven ? 'loggedReason' : 'guess',
    title: isEmpty
      ? `${names} lost all stored data and started empty.`
      : `${names} started with older data than before.`,
    text: 'Between two starts, files were deleted, a volume was not mounted, or an older backup was put in place. A server copies the missing writes from a leader that has them. Without such a leader, they are lost.',
    remedy:
      'If this was not intended, back up every data directory now. Keep dataDir and dataLogDir on persistent volumes, and out of /tmp.',
    servers: lanes.map(({ server }) => server),
    span: computeTimeSpan(losses),
    evidence: sampleEvenly(losses)
      .flatMap((loss) => [
        createLineClue(describeEarlier(loss.before), loss.before),
        createLineClue(
          loss.zxid > 0n
            ? `${loss.lane.name} starts at zxid ${zxidToString(loss.zxid)}.`
            : `${loss.lane.name} starts empty.`,
          loss,
        ),
      ])
      .sort((one, other) => (one.atMs ?? 0) - (other.atMs ?? 0)),
    against: [],
  };
  if (!isRecovered) return cause;
  return {
    ...cause,
    isRecovered,
    title: isEmpty
      ? `${names} started empty, and recovered the data from the leader.`
      : `${names} started with older data, and recovered the rest from the leader.`,
    text: 'A disk was replaced or emptied, or an older backup was put in place. The other servers still had the data.',
    remedy:
      'If this was not intended, keep dataDir and dataLogDir on persistent volumes, and out of /tmp.',
  };
}

/**
 * Whether the server got its lost data back. It did if it later followed a leader whose zxid was at
 * least the server's own zxid before the loss.
 */
function hasCaughtUp({ lane, atMs, before: { event } }: Loss, log: MergedLog): boolean {
  const sync = firstBetween(log.of('syncReceived', lane), atMs);
  if (sync === undefined || sync.event.zxid === null) return false;
  const reached = 'zxid' in event ? event.zxid : null;
  // A zxid from a standalone server (epoch 0) cannot be compared with a leader's. Every leader's
  // zxid is higher, even if that leader has no data.
  const isComparable = reached === null ? sync.event.zxid > 0n : epochOf(reached) > 0n;
  const hasLed = log
    .of('state', lane)
    .some((each) => each.event.state === 'LEADING' && each.atMs >= atMs && each.atMs < sync.atMs);
  const isReady = (['upToDate', 'serving'] as const).some(
    (type) => firstBetween(log.of(type, lane), sync.atMs) !== undefined,
  );
  return isComparable && sync.event.zxid >= (reached ?? 0n) && isReady && !hasLed;
}

const describeEarlier = ({ lane, event }: Occurrence): string =>
  'zxid' in event && event.zxid !== null
    ? `${lane.name} has reached zxid ${zxidToString(event.zxid)}.`
    : `${lane.name} serves clients.`;

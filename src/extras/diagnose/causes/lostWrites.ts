/**
 * Diagnoses a server that lost a transaction that its own log shows was committed. Also lists the
 * other truncations, for which the logs do not show whether committed transactions were lost. Pure.
 */

import {
  counterOf,
  epochOf,
  type Zxid,
  zxid as asZxid,
  zxidToString,
} from '../../../core/wire/ids.ts';
import type { Cause } from '../incident.ts';
import type { ServerLane } from '../lanes.ts';
import type { LogEventType } from '../logEvent.ts';
import { capitalized, createLineClue, formatLaneNames } from './clues.ts';
import { computeTimeSpan, groupBy, sampleEvenly, splitIntoBursts } from './grouping.ts';
import { causeFromTable } from './knownFailures.ts';
import type { MergedLog, Occurrence, OccurrenceOf } from './mergedLog.ts';
import { between, findLastAtOrBefore, firstBetween } from './timeSearch.ts';

/** Servers that lose writes this close together have one cause. */
const SAME_LOSS_MS = 10 * 60_000;
/** A leader and its followers log one synchronization within this time. */
const SAME_SYNC_MS = 1_000;
/** Each of these events shows that a synchronization has changed the server's history. */
const CHANGES = ['historyKept', 'truncated', 'newLeader', 'upToDate'] as const;
const NO_ZXID = asZxid(0n);

interface Election extends Occurrence {
  /** The last zxid of the election's winner. */
  readonly zxid: Zxid;
  /**
   * The epoch that the winner established. If the logs do not show it, an earlier epoch of the
   * winner stands in.
   */
  readonly epoch: bigint;
  /**
   * An earlier leader had already established this epoch or a later epoch, which cannot happen with
   * intact disks.
   */
  readonly reusesEpoch: boolean;
}

interface Committed extends Occurrence {
  readonly zxid: Zxid;
  /**
   * Whether the server served this transaction. If false, the logs show only that a quorum had
   * logged it.
   */
  readonly wasServed: boolean;
}

/**
 * A log entry in which a server loses transactions, because it synchronizes with a leader that
 * lacks them.
 */
export interface Removal extends Occurrence {
  /** Null unless a committed transaction was removed. */
  readonly committed: Committed | null;
  readonly election: Election | null;
  /** The log entry that names the folder in which the server saved its old files. */
  readonly kept: OccurrenceOf<'historyKept'> | null;
  /**
   * The synchronization ended before it changed the files, and no later synchronization has changed
   * them.
   */
  readonly isIntact?: true;
}

export function listRemovals(log: MergedLog): readonly Removal[] {
  const elections = listElections(log);
  return log.lanes
    .flatMap((lane) => {
      const history = new ServerHistory(lane, log, elections);
      // Remove duplicate entries, because a file may contain the same lines twice.
      const entries = groupBy(log.entriesOf(lane), ({ atMs, fact }) => `${atMs} ${fact.text}`);
      for (const [entry] of entries) history.add(entry);
      return [...history.removals, ...(history.attempt === null ? [] : [history.attempt])];
    })
    .sort((one, other) => one.atMs - other.atMs);
}

/**
 * `known` lists the causes found so far. A server already reported as starting with older data gets
 * no second cause.
 */
export function diagnoseLostWrites(
  removals: readonly Removal[],
  known: readonly Cause[],
  log: MergedLog,
): readonly Cause[] {
  const reported = known.filter(
    ({ kind, certainty, isRecovered }) =>
      kind === 'lostData' && certainty !== 'possible' && isRecovered !== true,
  );
  const losses = removals.flatMap(({ committed, ...removal }) => {
    if (committed === null) return [];
    const isReported = reported.some(
      ({ servers, span }) =>
        servers.includes(removal.lane.server) &&
        span.fromMs <= removal.atMs &&
        span.toMs >= committed.atMs,
    );
    return isReported ? [] : { ...removal, committed };
  });
  const lost = losses.filter(({ isIntact }) => isIntact !== true);
  const intact = losses.filter(({ isIntact }) => isIntact === true);
  return [
    ...splitIntoBursts(lost, SAME_LOSS_MS).map(causeOf),
    ...intact.map((each) => warnOfLoss(each, log)),
  ];
}

function warnOfLoss(attempt: Loss, log: MergedLog): Cause {
  const { lane, committed } = attempt;
  return {
    ...causeFromTable('leaderBehind', [attempt], log),
    title: `${lane.name} has committed writes that its leader lacks.`,
    text: `The synchronization did not finish, so the writes up to zxid ${zxidToString(committed.zxid)} are still in this server’s version-2. The next synchronization will remove them.`,
  };
}

/**
 * Follows one server's log, and tracks which committed transactions the server had and which it
 * lost.
 */
class ServerHistory {
  readonly removals: Removal[] = [];
  /** The last synchronization that would have removed committed writes, had it finished. */
  attempt: Removal | null = null;
  readonly #lane: ServerLane;
  readonly #log: MergedLog;
  readonly #elections: readonly Election[];
  #committed: Committed | null = null;
  /** The last zxid in the server's files, as of its last start or election. */
  #logged: Zxid | null = null;
  #sync: OccurrenceOf<'syncReceived'>['event'] | null = null;
  #joinedMs = -Infinity;
  #startMs = Infinity;
  #isServing = false;
  #isStandalone = false;
  #isObserver = false;
  /** The server has served standalone since its files were last read. */
  #wasStandalone = false;

  constructor(lane: ServerLane, log: MergedLog, elections: readonly Election[]) {
    this.#lane = lane;
    this.#log = log;
    this.#elections = elections;
  }

  add(entry: Occurrence): void {
    const { event } = entry;
    switch (event.type) {
      case 'started':
        this.#startMs = entry.atMs;
        this.#isStandalone = event.isStandalone === true;
        this.#isServing = false;
        this.#logged = null;
        return;
      case 'state':
        this.#isServing = false;
        this.#isObserver = event.state === 'OBSERVING';
        return;
      case 'loaded':
      case 'electionStarted':
        // An observer's vote has no real zxid.
        if (event.zxid >= -1n) this.#read(entry, event.zxid);
        return;
      case 'syncReceived':
        this.#sync = event;
        return this.#follow(entry, event);
      case 'upToDate':
        this.#isServing = true;
        return this.#note(entry, this.#sync?.zxid ?? null);
      case 'established':
        return this.#lead(entry);
      case 'serving':
        if (!this.#isStandalone) return;
        this.#lead(entry);
        this.#wasStandalone = true;
        return;
      case 'snapshotStarted':
      case 'snapshotTaken':
        return this.#note(entry, this.#isServing ? (event.zxid ?? null) : null);
      case 'servingEnded':
        return this.#note(entry, event.zxid);
      case 'restored':
        // ZooKeeper's restore procedure starts with an empty directory, so this run's removal was
        // not a loss.
        if ((this.removals.at(-1)?.atMs ?? -Infinity) >= this.#startMs) this.removals.pop();
        this.#committed = this.#logged = null;
        return;
      default:
        return;
    }
  }

  #note(entry: Occurrence, zxid: Zxid | null, wasServed = true): void {
    if (zxid === null || !isTransaction(zxid)) return;
    if (zxid > (this.#committed?.zxid ?? 0n)) this.#committed = { ...entry, zxid, wasServed };
  }

  #read(entry: Occurrence, zxid: Zxid): void {
    this.#logged = zxid;
    // A standalone server commits everything that it has logged, and only a standalone server
    // writes in epoch 0.
    if (this.#wasStandalone || epochOf(zxid) === 0n) this.#note(entry, zxid);
    else this.#noteLoggedByQuorum(entry, zxid);
    this.#wasStandalone = false;
  }

  /**
   * Marks a transaction as committed if a quorum has logged it. The quorum checked is the set of
   * servers that established the leader's epoch. Every later leader must have such a transaction.
   */
  #noteLoggedByQuorum(entry: Occurrence, zxid: Zxid): void {
    const log = this.#log;
    // Look for the `established` entry both before and after this server joined. A leader's first
    // followers synchronize before it establishes its epoch.
    const established = [
      findLastAtOrBefore(log.of('established'), this.#joinedMs),
      firstBetween(log.of('established'), this.#joinedMs, entry.atMs),
    ].find((each) => each !== undefined && epochOf(each.event.zxid) === epochOf(zxid));
    if (established === undefined || this.#joinedMs === -Infinity) return;
    const { supporters } = established.event;
    if (supporters.length === 0 || (log.members?.changes.length ?? 0) > 0) return;
    const logged = supporters.map((supporter) => {
      const lane = log.laneOf(Number(supporter));
      if (lane === null) return NO_ZXID;
      const next = firstBetween(log.of('electionStarted', lane), established.atMs + 1);
      const created = firstBetween(log.of('logCreated', lane), established.atMs);
      const last = (next ?? created)?.event.zxid;
      return last !== undefined && epochOf(last) === epochOf(zxid) ? last : NO_ZXID;
    });
    const least = logged.reduce((one, other) => (other < one ? other : one), zxid);
    this.#note(entry, least, supporters.length === 1);
  }

  #lead(entry: Occurrence): void {
    const [committed, logged] = [this.#committed, this.#logged];
    if (committed !== null && logged !== null && logged < committed.zxid)
      this.removals.push({ ...entry, committed, election: null, kept: null });
    this.#joined(entry);
    this.#isServing = true;
    this.#note(entry, logged);
  }

  #follow(
    entry: Occurrence,
    { sync, zxid, logsChanges }: OccurrenceOf<'syncReceived'>['event'],
  ): void {
    const [committed, logged] = [this.#committed, this.#logged];
    // An observer that is ahead of its sync source has not lost data. The source may be a follower
    // that lags behind the leader.
    const endsBefore = (last: Zxid): boolean =>
      sync !== 'DIFF' && zxid !== null && zxid < last && !this.#isObserver;
    const goesBack =
      committed !== null && (sync !== 'DIFF' || (logged ?? Infinity) < committed.zxid);
    const election = goesBack ? this.#findElectionWithout(committed.zxid, entry) : null;
    const isLoss = goesBack && (election !== null || endsBefore(committed.zxid));
    const dropsTail =
      sync === 'SNAP' &&
      logged !== null &&
      isTransaction(logged) &&
      (endsBefore(logged) || this.#findElectionWithout(logged, entry) !== null);
    if (isLoss || dropsTail || sync === 'TRUNC') {
      if (sync !== 'DIFF' && this.#leftFilesIntact(entry, logsChanges === true)) {
        if (isLoss) this.attempt = { ...entry, committed, election, kept: null, isIntact: true };
        return;
      }
      const nextMs = firstBetween(this.#log.of('upToDate', this.#lane), entry.atMs)?.atMs;
      const kept =
        firstBetween(this.#log.of('historyKept', this.#lane), entry.atMs, nextMs) ?? null;
      this.removals.push({ ...entry, committed: isLoss ? committed : null, election, kept });
    }
    this.#joined(entry);
  }

  /**
   * Whether the lines after a TRUNC or SNAP show that the synchronization failed before it changed
   * any file.
   */
  #leftFilesIntact(sync: Occurrence, logsChanges: boolean): boolean {
    const next = <Type extends LogEventType>(type: Type): OccurrenceOf<Type> | undefined => {
      const all = this.#log.of(type, this.#lane);
      const sameMoment = between(all, sync.atMs, sync.atMs);
      return (
        sameMoment.find(({ fact }) => fact.line > sync.fact.line) ??
        firstBetween(all, sync.atMs + 1)
      );
    };
    const changedMs = Math.min(...CHANGES.map((type) => next(type)?.atMs ?? Infinity));
    // An observer's vote has no real zxid.
    const read = (this.#isObserver ? undefined : next('electionStarted')) ?? next('loaded');
    if (read === undefined) return logsChanges && changedMs === Infinity;
    return read.atMs < changedMs && read.event.zxid === this.#logged;
  }

  /** Records that the server has adopted its leader's history. */
  #joined({ atMs }: Occurrence): void {
    this.attempt = null;
    this.#joinedMs = atMs;
    this.#committed = this.#logged = null;
  }

  /**
   * Finds an election that lost the transaction `zxid`: the winner lacked it, and cannot have
   * written it afterwards. Searches the elections after this server was last in sync.
   */
  #findElectionWithout(zxid: Zxid, { atMs }: Occurrence): Election | null {
    const toMs = atMs + SAME_SYNC_MS;
    const recent = between(this.#elections, this.#joinedMs, toMs);
    const latest = findLastAtOrBefore(this.#elections, toMs);
    const lacks = (election: Election): boolean =>
      election.zxid < zxid &&
      (epochOf(zxid) === 0n ||
        election.epoch > epochOf(zxid) ||
        (election.reusesEpoch && election.atMs > this.#joinedMs + SAME_SYNC_MS));
    return (latest === undefined ? recent : [...recent, latest]).findLast(lacks) ?? null;
  }
}

/**
 * Whether the zxid belongs to a real transaction. A zxid with counter 0 only marks the start of an
 * epoch, and is in no transaction log.
 */
const isTransaction = (zxid: Zxid): boolean => zxid > 0n && counterOf(zxid) > 0n;

/** Lists the elections, based on each winner's own log or on its replies to other servers. */
function listElections(log: MergedLog): readonly Election[] {
  const replies = log.of('vote').flatMap((entry) => {
    const { state, vote } = entry.event;
    if (state !== 'LEADING') return [];
    return { ...entry, zxid: vote.zxid, epoch: vote.peerEpoch, reusesEpoch: false };
  });
  const reused = new Set<Occurrence>();
  let newest: OccurrenceOf<'established'> | undefined;
  for (const entry of log.of('established')) {
    if (newest === undefined || entry.event.zxid > newest.event.zxid) newest = entry;
    else if (entry.atMs > newest.atMs) reused.add(entry);
  }
  const wins = log.lanes.flatMap((lane) =>
    log.of('state', lane).flatMap((entry, at, states) => {
      const start = findLastAtOrBefore(log.of('electionStarted', lane), entry.atMs);
      // A reconfiguration can name a leader without an election.
      const isElected = (states[at - 1]?.event.state ?? 'LOOKING') === 'LOOKING';
      if (entry.event.state !== 'LEADING' || start === undefined || !isElected) return [];
      const { zxid } = start.event;
      const established = firstBetween(
        log.of('established', lane),
        entry.atMs,
        states[at + 1]?.atMs,
      );
      const epoch = epochOf(established?.event.zxid ?? zxid);
      return {
        ...entry,
        zxid,
        epoch,
        reusesEpoch: established !== undefined && reused.has(established),
      };
    }),
  );
  return [...replies, ...wins]
    .filter(({ zxid }) => zxid >= 0n)
    .sort((one, other) => one.atMs - other.atMs);
}

type Loss = Removal & { readonly committed: Committed };

function causeOf(losses: readonly Loss[]): Cause {
  const lanes = [...new Set(losses.map(({ lane }) => lane))].sort((a, b) => a.server - b.server);
  const names = capitalized(formatLaneNames(lanes));
  const wasStandalone =
    lanes.length === 1 && losses.every(({ committed }) => epochOf(committed.zxid) === 0n);
  const isReplaced = losses.some(
    ({ event }) => event.type === 'syncReceived' && event.sync !== 'DIFF',
  );
  const words = isReplaced
    ? {
        title: wasStandalone
          ? `${names} lost its data to a leader that was elected without it.`
          : `${names} lost committed writes to a leader that was elected without them.`,
        text: 'New, emptied or restored servers were a majority, and elected a leader among themselves. That leader then replaced the data of those who joined it.',
        remedy: `Stop all servers, and back up their data directories before a purge. ${describeRestore(losses)}`,
      }
    : {
        title: `${names} started with older data, and no leader had the rest.`,
        text: 'An older backup was put in place, or the newest files were deleted. The writes since then are lost, unless another disk has them.',
        remedy:
          'If this was not intended, back up every data directory now, above all those of servers that are still down.',
      };
  return {
    kind: 'lostData',
    certainty: losses.some(({ committed }) => committed.wasServed) ? 'certain' : 'likely',
    basis: 'loggedReason',
    ...words,
    servers: lanes.map(({ server }) => server),
    span: computeTimeSpan(losses),
    evidence: sampleEvenly(losses)
      .flatMap(listClues)
      .sort((one, other) => (one.atMs ?? 0) - (other.atMs ?? 0)),
    against: [],
  };
}

function listClues(loss: Loss): Cause['evidence'] {
  const { lane, event, committed, election, kept } = loss;
  const zxid = zxidToString(committed.zxid);
  const before = committed.wasServed
    ? `${lane.name} has served up to zxid ${zxid}.`
    : `${lane.name} and a quorum have logged zxid ${zxid}.`;
  const after =
    event.type === 'syncReceived'
      ? `${lane.name} takes the leader’s data (${event.sync}).`
      : `${lane.name} serves without it.`;
  return [
    createLineClue(before, committed),
    ...(election === null
      ? []
      : [
          createLineClue(`A leader is elected with zxid ${zxidToString(election.zxid)}.`, election),
        ]),
    createLineClue(after, loss),
    ...(kept === null ? [] : [createLineClue(`${lane.name} keeps its old files.`, kept)]),
  ];
}

/**
 * Advice on restoring lost writes. It says "if they still exist" because the old files may have
 * been purged. It says "on a voter" because an observer cannot win an election.
 */
const RESTORE =
  'If they still exist, restore only those, on a voter. Empty the other servers, and start that voter with just enough of them for a quorum.';

function describeRestore(removals: readonly Removal[]): string {
  // Prefer the files of the server that was furthest ahead, because they restore the most data.
  const [kept] = removals
    .flatMap((removal) => removal.kept ?? [])
    .sort((one, other) => Number((other.event.zxid ?? 0n) - (one.event.zxid ?? 0n)));
  return kept === undefined
    ? `After a SNAP, Apache ZooKeeper leaves the old files in version-2; after a TRUNC, only a backup has them. ${RESTORE}`
    : `${describeKept(kept)} ${RESTORE} In a room, open them with Restore… instead.`;
}

const describeKept = ({ lane, event }: OccurrenceOf<'historyKept'>): string =>
  `${lane.name} kept the old files in ${event.folders}.`;

/**
 * Returns the sentences about truncations to append to a "No trouble found" summary. Empty if
 * nothing was removed.
 */
export function describeRemovals(removals: readonly Removal[]): readonly string[] {
  if (removals.length === 0) return [];
  const lanes = [...new Set(removals.map(({ lane }) => lane))];
  const kept = removals.findLast((removal) => removal.kept !== null)?.kept ?? null;
  return [
    `${capitalized(formatLaneNames(lanes))} truncated transactions that the leader lacked. That is normal after a leader fails, and nothing here shows that they were committed.`,
    ...(kept === null ? [] : [describeKept(kept)]),
  ];
}

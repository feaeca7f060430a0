/**
 * A server's counters and summaries, under ZooKeeper's metric names (`ServerMetrics`). They count
 * from the server's start, across all its roles.
 */

/** How many of a summary's latest values its percentiles cover. */
export const PERCENTILE_WINDOW_COUNT = 4096;

/** The average, minimum, maximum, count and sum of a series of integers. */
export class Summary {
  #count = 0;
  #sum = 0;
  #min = Infinity;
  #max = 0;

  add(value: number): void {
    this.#count += 1;
    this.#sum += value;
    if (value < this.#min) this.#min = value;
    if (value > this.#max) this.#max = value;
  }

  get count(): number {
    return this.#count;
  }

  get sum(): number {
    return this.#sum;
  }

  /** 0 before the first value. */
  get min(): number {
    return this.#count === 0 ? 0 : this.#min;
  }

  get max(): number {
    return this.#max;
  }

  get average(): number {
    return this.#count === 0 ? 0 : this.#sum / this.#count;
  }
}

/**
 * A summary with percentiles. It keeps the latest values rather than ZooKeeper's random sample,
 * because drawing random numbers would change every simulated run.
 */
export class SummaryMetric extends Summary {
  /** ZooKeeper's `DetailLevel`, which decides which percentiles are reported. */
  readonly detail: 'basic' | 'advanced';
  /** A ring buffer. */
  readonly #latest: number[] = [];

  constructor(detail: 'basic' | 'advanced') {
    super();
    this.detail = detail;
  }

  /** Rounds down, since ZooKeeper measures whole milliseconds. */
  override add(value: number): void {
    const whole = Math.floor(value);
    this.#latest[this.count % PERCENTILE_WINDOW_COUNT] = whole;
    super.add(whole);
  }

  /** Adds the time since a transaction's timestamp, unless the leader's clock is ahead of ours. */
  addSince(txnTimeMs: number, wallTimeMs: number): void {
    if (wallTimeMs >= txnTimeMs) this.add(wallTimeMs - txnTimeMs);
  }

  /** The nearest-rank value for each fraction, or NaN before the first value. */
  quantiles(fractions: readonly number[]): readonly number[] {
    const sorted = Float64Array.from(this.#latest).sort();
    return fractions.map((fraction) => sorted[Math.ceil(fraction * sorted.length) - 1] ?? NaN);
  }
}

export class ServerMetrics {
  /** Up to `revalidate_count`, in the order of `mntr` in ZooKeeper 3.8. */
  readonly counters = {
    proposal_count: 0,
    watch_bytes: 0,
    outstanding_changes_removed: 0,
    connection_rejected: 0,
    sessionless_connections_expired: 0,
    looking_count: 0,
    connection_drop_count: 0,
    learner_proposal_received_count: 0,
    digest_mismatches_count: 0,
    bytes_received_count: 0,
    prep_processor_request_queued: 0,
    learner_commit_received_count: 0,
    connection_request_count: 0,
    response_bytes: 0,
    diff_count: 0,
    connection_revalidate_count: 0,
    quit_leading_due_to_disloyal_voter: 0,
    snap_count: 0,
    commit_count: 0,
    stale_sessions_expired: 0,
    sync_processor_request_queued: 0,
    outstanding_changes_queued: 0,
    revalidate_count: 0,
    ttl_node_created_count: 0,
    ttl_node_deleted_count: 0,
    op_count_total: 0,
    op_count_add_watch: 0,
    op_count_check: 0,
    op_count_check_watches: 0,
    op_count_close_session: 0,
    op_count_create: 0,
    op_count_create_session: 0,
    op_count_delete: 0,
    op_count_exists: 0,
    op_count_get_acl: 0,
    op_count_get_all_children_number: 0,
    op_count_get_children: 0,
    op_count_get_data: 0,
    op_count_get_ephemerals: 0,
    op_count_multi: 0,
    op_count_multi_read: 0,
    op_count_ping: 0,
    op_count_reconfig: 0,
    op_count_remove_watches: 0,
    op_count_set_acl: 0,
    op_count_set_data: 0,
    op_count_set_watches: 0,
    op_count_sync: 0,
    op_count_who_am_i: 0,
  };

  /** Times are in milliseconds. */
  readonly summaries = {
    updatelatency: new SummaryMetric('advanced'),
    readlatency: new SummaryMetric('advanced'),
    // From the leader's timestamp until the transaction is acknowledged by a quorum, committed on a
    // learner, received by a follower, and applied.
    quorum_ack_latency: new SummaryMetric('advanced'),
    commit_propagation_latency: new SummaryMetric('advanced'),
    proposal_latency: new SummaryMetric('advanced'),
    propagation_latency: new SummaryMetric('advanced'),
    election_time: new SummaryMetric('basic'),
    follower_sync_time: new SummaryMetric('basic'),
    observer_sync_time: new SummaryMetric('basic'),
    unavailable_time: new SummaryMetric('basic'),
    leader_unavailable_time: new SummaryMetric('basic'),
    fsynctime: new SummaryMetric('basic'),
    sync_processor_batch_size: new SummaryMetric('basic'),
    snapshottime: new SummaryMetric('basic'),
    dbinittime: new SummaryMetric('basic'),
    startup_txns_loaded: new SummaryMetric('basic'),
  };
}

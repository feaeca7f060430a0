/**
 * Formats the results of the Apache ZooKeeper comparison suites as the table in docs/fidelity.md.
 * Pure.
 */

export interface SuiteOutcome {
  /** The path, relative to `test/interop`. */
  readonly file: string;
  /** The version of ZooKeeper that it ran against. */
  readonly version: string;
  readonly passedCount: number;
  readonly failed: readonly string[];
  readonly skippedCount: number;
  /** Passed tests whose first attempt failed, for example because a real server got too little time. */
  readonly secondAttemptCount: number;
}

export interface ConformanceRun {
  /** For example, `26 November 2026`. */
  readonly day: string;
  /** For example, `OpenJDK 17.0.15 and Node 20.20.2`. */
  readonly runtimes: string;
  readonly suites: readonly SuiteOutcome[];
  /** The number of random conversations compared with all versions, including replays. */
  readonly conversationCount: number;
}

/** What each suite compares, by its file. */
export const COMPARED: ReadonlyMap<string, string> = new Map([
  [
    'catchUp.test.ts',
    'followers syncing with a leader of the other implementation: DIFF from memory and from the log, SNAP, TRUNC',
  ],
  ['clientPort.test.ts', 'the limit on connections from one address'],
  [
    'clients/buggyClients.test.ts',
    'clients with common bugs, which must fail on a production-like test ensemble as they do there',
  ],
  [
    'clients/clients.test.ts',
    'output of kazoo, node-zookeeper-client, zkCli.sh and the C client against three servers of each implementation',
  ],
  ['clients/console.test.ts', 'output of the console and of zkCli.sh for the same commands'],
  [
    'clients/curator/recipeTests.test.ts',
    'Curator’s own recipe tests, run against Tabkeeper servers',
  ],
  [
    'clients/curator/shared/sharedRecipes.test.ts',
    'our recipes on Apache ZooKeeper, and a lock and an election shared with Curator',
  ],
  [
    'clients/kazooTests.test.ts',
    'kazoo’s own client, read-only and SASL tests, run against three Tabkeeper servers',
  ],
  [
    'clients/lockReports.test.ts',
    'kazoo’s and Curator’s locks under client faults, as a test’s report shows them',
  ],
  [
    'clients/readOnly.test.ts',
    'read-only mode between each implementation’s client and the other’s server',
  ],
  [
    'dataDirectories.test.ts',
    'data directories written by one implementation, continued by the other, and handed back',
  ],
  [
    'differential/differential.test.ts',
    'replies, stats, errors, watch events and closed connections in random conversations',
  ],
  [
    'directoryZip.test.ts',
    'a tab’s zipped data directory opened in Apache ZooKeeper, and the reverse',
  ],
  ['exitCodes.test.ts', 'exit codes of servers that cannot start'],
  [
    'explore/explore.test.ts',
    'the faults and reports of `tabkeeper explore`, with small Node programs',
  ],
  [
    'explore/realClients.test.ts',
    '`tabkeeper explore` on buggy and correct programs for kazoo, Curator and node-zookeeper-client',
  ],
  ['growing.test.ts', 'a standalone server that grows into an ensemble, with ids above 255'],
  ['healthyRestarts.test.ts', 'what `diagnose` makes of rolling restarts with TLS and with SASL'],
  [
    'hostile/hostile.test.ts',
    'malformed input on all three ports, which must not affect other connections',
  ],
  ['largeNodes.test.ts', 'a 3 MB znode in mixed ensembles, with either implementation as leader'],
  [
    'leaders.test.ts',
    'mixed ensembles: leaders killed under load, election results, observers of the other implementation',
  ],
  ['monitoring.test.ts', 'the AdminServer’s JSON, and the Prometheus page of 3.10'],
  [
    'reconfig.test.ts',
    'servers joining, leaving and changing roles in mixed ensembles, and the dynamic files',
  ],
  ['rollingSwap.test.ts', 'a rolling switch from one implementation to the other, under load'],
  ['sasl/clientSasl.test.ts', 'SASL logins of Tabkeeper’s client, the Java client and kazoo'],
  ['sasl/quorumSasl.test.ts', 'mixed ensembles with SASL: a wrong password, and a rolling upgrade'],
  ['sessions.test.ts', 'sessions that move to the other implementation or expire on it'],
  ['startOrders.test.ts', 'mixed ensembles, started in every order'],
  [
    'tls.test.ts',
    'mixed ensembles and clients over TLS, reconfigured secure ports, and x509 and IPv6 ACLs',
  ],
  ['truncatedLogs.test.ts', 'the tree that each implementation recovers from a truncated log'],
]);

const BEGIN = '<!-- `npm run conformance` writes what is from here -->';
const END = '<!-- to here -->';

/** A run with failures is recorded too, with the names of the failed tests. */
export function conformanceText(run: ConformanceRun): string {
  const { day, runtimes, suites, conversationCount } = run;
  const versions = [...new Set(suites.map(({ version }) => version))].sort((a, b) =>
    b.localeCompare(a, 'en', { numeric: true }),
  );
  const files = [...new Set(suites.map(({ file }) => file))].sort();
  const rows = files.map((file) => [
    `\`${file}\``,
    COMPARED.get(file) ?? '',
    ...versions.map((version) => {
      const suite = suites.find((one) => one.file === file && one.version === version);
      return suite === undefined ? '' : outcomeOf(suite);
    }),
  ]);
  const allCount = suites.reduce((sum, suite) => sum + caseCount(suite), 0);
  const failed = suites.flatMap((suite) =>
    suite.failed.map((title) => `${title} (${suite.version})`),
  );
  return [
    `Last run on ${day} with ${runtimes}: ${allCount} cases, including ${conversationCount} random conversations; ${
      failed.length === 0 ? 'none failed' : `${failed.length} failed`
    }.`,
    '',
    ...tableLines([['Suite', 'What is compared', ...versions], ...rows]),
    ...(failed.length === 0 ? [] : ['', ...failed.map((title) => `- Failed: ${title}`)]),
  ].join('\n');
}

/** Returns the page with its previous results replaced by this text. */
export function withConformance(page: string, text: string): string {
  const from = page.indexOf(BEGIN);
  const to = page.indexOf(END);
  if (from < 0 || to < from) throw new Error(`no place for it: ${BEGIN} … ${END}`);
  return `${page.slice(0, from + BEGIN.length)}\n\n${text}\n\n${page.slice(to)}`;
}

const caseCount = ({ passedCount, failed, skippedCount }: SuiteOutcome): number =>
  passedCount + failed.length + skippedCount;

function outcomeOf({
  passedCount,
  failed,
  skippedCount,
  secondAttemptCount,
}: SuiteOutcome): string {
  return [
    `${passedCount} passed`,
    ...(failed.length > 0 ? [`${failed.length} failed`] : []),
    ...(secondAttemptCount > 0 ? [`${secondAttemptCount} at the second attempt`] : []),
    ...(skippedCount > 0 ? [`${skippedCount} left out`] : []),
  ].join(', ');
}

/** Lays out the table as the formatter would. */
function tableLines(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = (rows[0] ?? []).map((_, column) =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0)),
  );
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join(' | ')} |`;
  const [head = [], ...body] = rows;
  return [line(head), line(widths.map((width) => '-'.repeat(width))), ...body.map(line)];
}

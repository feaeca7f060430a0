/** Formats the analysis of an incident for a terminal, as text or as JSON. Pure. */

import { escapeControls } from '../../../core/base/userText.ts';
import type {
  Cause,
  Certainty,
  FileKind,
  Incident,
  IncidentFile,
  LogLineLocation,
  UnexplainedLines,
} from '../incident.ts';
import { counted } from '../../../events/narration/index.ts';

const COLOURS = /\x1b\[[\d;]*[mK]/g;
/** Maximum number of items per section of the text report. The JSON report lists all of them. */
const MAX_LISTED_COUNT = 20;
const MAX_QUOTED_CHARACTERS = 300;

const CERTAINTIES: Readonly<Record<Certainty, string>> = {
  certain: 'Certain',
  likely: 'Likely',
  possible: 'Possible',
};

const FILE_KINDS: Readonly<Record<FileKind, string>> = {
  log: 'log',
  client: 'client’s log, not analysed',
  collector: 'GC log',
  status: 'saved status',
  configuration: 'configuration',
  data: 'data file',
  other: 'not recognised',
};

/** Sanitizes text for printing on one line. Logs and file names can contain anything that a client sent. */
export const sanitizeForTerminal = (text: string): string =>
  escapeControls(text.replace(COLOURS, '').replaceAll('\t', ' '));

export function jsonReport({ finding, files, servers }: Incident): string {
  const locationJson = (place: LogLineLocation | null): object | null =>
    place === null ? null : { file: files[place.file]?.path, line: place.line, text: place.text };
  const report = {
    outcome: finding.outcome,
    summary: finding.summary,
    causes: finding.causes.map((cause) => ({
      kind: cause.kind,
      certainty: cause.certainty,
      title: cause.title,
      text: `${cause.text} ${cause.remedy}`,
      servers: cause.servers,
      evidence: cause.evidence.map(({ text, place }) => ({ text, place: locationJson(place) })),
      against: cause.against.map(({ text, place }) => ({ text, place: locationJson(place) })),
    })),
    unexplained: finding.unexplained.map((group) => ({
      level: group.level,
      message: group.message,
      exception: group.exception,
      count: group.count,
      servers: group.servers,
      place: locationJson(group.place),
    })),
    collect: finding.collect,
    servers: servers.map(({ server, myid, largeMyid, name }) => ({
      server,
      myid: largeMyid ?? myid,
      name,
    })),
    files: files.map(({ path, kind, server, problem }) => ({ path, kind, server, problem })),
  };
  // `stringify` escapes only the C0 controls, so escape the rest. Any remaining newlines are its own formatting.
  return JSON.stringify(report, null, 2).replaceAll(/[^\n]+/g, escapeControls);
}

export function textReport(incident: Incident): string {
  const { finding, files } = incident;
  const sections = [
    [finding.summary],
    ...finding.causes.slice(0, MAX_LISTED_COUNT).map((cause) => causeLines(cause, files)),
    omitted(finding.causes),
    section('Unexplained warnings and errors:', finding.unexplained, (group) =>
      unexplainedLines(group, files),
    ),
    section('To learn more:', finding.collect, (advice) => [advice]),
    // Files that could not be read come first, so that the limit never hides them.
    section(
      'Files:',
      files.toSorted((one, other) => rank(one) - rank(other)),
      (file) => fileLines(file, incident),
    ),
  ];
  return sections
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.map(sanitizeForTerminal).join('\n'))
    .join('\n\n');
}

function causeLines(cause: Cause, files: readonly IncidentFile[]): readonly string[] {
  const evidenceLines = ({ text, place }: Cause['evidence'][number]): readonly string[] => [
    text,
    ...indent(place === null ? [] : [quote(place, files)]),
  ];
  return [
    `${CERTAINTIES[cause.certainty]}: ${cause.title}`,
    ...indent([
      cause.text,
      `What to do: ${cause.remedy}`,
      ...section('Evidence:', cause.evidence, evidenceLines),
      ...section('Against it:', cause.against, evidenceLines),
    ]),
  ];
}

function unexplainedLines(
  { level, message, exception, count, place }: UnexplainedLines,
  files: readonly IncidentFile[],
): readonly string[] {
  return [
    `${count} x ${level.toUpperCase()} ${truncate(message)}`,
    ...indent([
      ...(exception === null ? [] : [truncate(exception)]),
      `first at ${position(place, files)}`,
    ]),
  ];
}

function fileLines(file: IncidentFile, { servers }: Incident): readonly string[] {
  const owner = servers.find(({ server }) => server === file.server);
  const details = [
    FILE_KINDS[file.kind],
    ...(owner === undefined || owner.myid === null
      ? []
      : [`server ${owner.largeMyid ?? owner.myid}`]),
    ...(file.kind === 'log' ? [counted(file.lineCount, 'line')] : []),
  ];
  return [
    `${file.path}: ${details.join(', ')}`,
    ...indent(file.problem === null ? [] : [file.problem]),
  ];
}

const rank = ({ problem, kind }: IncidentFile): number =>
  problem !== null ? 0 : kind === 'data' || kind === 'other' ? 2 : 1;

function section<Item>(
  heading: string,
  items: readonly Item[],
  linesOf: (item: Item) => readonly string[],
): readonly string[] {
  if (items.length === 0) return [];
  const listed = items.slice(0, MAX_LISTED_COUNT).flatMap(linesOf);
  return [heading, ...indent([...listed, ...omitted(items)])];
}

const omitted = ({ length }: readonly unknown[]): readonly string[] =>
  length > MAX_LISTED_COUNT ? [`... and ${length - MAX_LISTED_COUNT} more; --json lists all.`] : [];

const indent = (lines: readonly string[]): readonly string[] => lines.map((line) => `  ${line}`);

const position = ({ file, line }: LogLineLocation, files: readonly IncidentFile[]): string =>
  `${files[file]?.path}:${line}`;

const quote = (place: LogLineLocation, files: readonly IncidentFile[]): string =>
  `${position(place, files)}: ${truncate(place.text)}`;

const truncate = (text: string): string =>
  text.length > MAX_QUOTED_CHARACTERS ? `${text.slice(0, MAX_QUOTED_CHARACTERS)}...` : text;

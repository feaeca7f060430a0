/** Formats grades as a table for a terminal, or as CSV for a spreadsheet. Pure. */

import Papa from 'papaparse';
import { escapeControls, excerpt } from '../../../core/base/userText.ts';
import type { Grade } from './mark.ts';

const HEADING = ['Name', 'Challenge', 'Result', 'Faults', 'Best known'];

const rowsOf = (grades: readonly Grade[]): readonly (readonly string[])[] => [
  HEADING,
  ...grades.map(({ name, challenge, isSolved, reason, faultCount }) => [
    excerpt(name),
    challenge?.name ?? '',
    isSolved ? 'solved' : escapeControls(reason),
    faultCount === null ? '' : String(faultCount),
    challenge === null ? '' : String(challenge.bestFaultCount),
  ]),
];

/** Formats the grades as aligned columns. The result is the last column because a reason can be long. */
export function formatGradeTable(grades: readonly Grade[]): string {
  const rows = rowsOf(grades).map(([name, challenge, result, faults, best]) =>
    [name, challenge, faults, best, result].map((cell) => cell ?? ''),
  );
  const widths = HEADING.map((_, column) =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0)),
  );
  const lines = rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widths[column] ?? 0))
      .join('  ')
      .trimEnd(),
  );
  const solvedCount = grades.filter(({ isSolved }) => isSolved).length;
  return `${lines.join('\n')}\n\n${solvedCount} of ${grades.length} solved.`;
}

/** Formats the grades as CSV with a byte order mark, without which Excel garbles non-ASCII names. */
export const formatGradeCsv = (grades: readonly Grade[]): string =>
  `\uFEFF${Papa.unparse(
    rowsOf(grades).map((row) => [...row]),
    { escapeFormulae: true },
  )}`;

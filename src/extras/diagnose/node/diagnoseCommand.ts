/** `tabkeeper diagnose`: the inspector's log analysis, on the command line. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { IncidentHost } from '../incidentHost.ts';
import { findInputs } from './diagnoseInputs.ts';
import { jsonReport, sanitizeForTerminal, textReport } from './diagnoseReport.ts';

const EXIT_BAD_USAGE = 2;

/**
 * Prints the analysis. Its outcome does not affect the exit status: the command succeeded even if the servers did not.
 * @throws Error with a message for the user if an option is unknown or a file cannot be read
 */
export async function runDiagnose(args: readonly string[]): Promise<void> {
  const { values, positionals: paths } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: { json: { type: 'boolean', default: false } },
  });
  if (paths.length === 0) {
    console.error('"diagnose" needs log files or folders: tabkeeper diagnose /var/log/zookeeper');
    process.exitCode = EXIT_BAD_USAGE;
    return;
  }
  const tempFolders: string[] = [];
  try {
    const files = await findInputs(paths, async () => {
      const folder = await mkdtemp(join(tmpdir(), 'tabkeeper-diagnose-'));
      tempFolders.push(folder);
      return folder;
    });
    if (files.length === 0) throw new Error(`There are no files in ${paths.join(', ')}.`);
    const incident = await new IncidentHost().read(files, () => {});
    console.log(values.json ? jsonReport(incident) : textReport(incident));
  } catch (error) {
    // The message may quote the name of a file in a folder or a zip.
    throw error instanceof Error
      ? new Error(sanitizeForTerminal(error.message), { cause: error })
      : error;
  } finally {
    for (const folder of tempFolders) await rm(folder, { recursive: true });
  }
}

/**
 * `tabkeeper ensemble`: in-memory servers for tests in any language. They exit with their parent process, so nothing
 * is left behind.
 */

import type { EnsembleArguments } from './commandLine.ts';
import { Ensemble } from '../testing/ensemble.ts';
import { readEnsembleSettings } from './ensembleSettings.ts';
import { serveFaults } from './faultServer.ts';
import { ParentWatch } from './parentWatch.ts';

/** Prints one line of JSON once all servers are serving. Nothing else goes to standard output. */
export async function runEnsemble(args: EnsembleArguments, appFolder: string): Promise<void> {
  const { servers, observers, clientPort, productionLike, filmData } = args;
  const { settings, warnings } = readEnsembleSettings(args.settings, process.env);
  for (const warning of warnings) console.error(warning);
  const exitProcess = (): void => process.exit();
  const parent = new ParentWatch(exitProcess);
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.once(signal, exitProcess);
  const options = { servers, observers, clientPort, settings, productionLike, filmData };
  const ensemble = await Ensemble.start(options);
  const faults = await serveFaults(ensemble, appFolder);
  parent.start();
  console.log(JSON.stringify({ connectString: ensemble.connectString, faults }));
}

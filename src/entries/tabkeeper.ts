/**
 * The `tabkeeper` executable: dispatches to the room server (`npm start`) or a subcommand. It imports only what the
 * command needs, since loading the rest would double a server's start time.
 */

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { errorMessage } from '../core/base/errors.ts';
import { usageOf } from '../cli/commandHelp.ts';
import {
  type CliCommand,
  describeParseArgsError,
  readCommand,
  repeatedOptionWarnings,
} from '../cli/commandLine.ts';
import type { ListenOptions } from '../roomServer/listener.ts';
import { publicUrlText, readyText } from '../cli/readyText.ts';

/** The conventional exit code for a usage error. */
const EXIT_BAD_USAGE = 2;
const APP_FOLDER = fileURLToPath(new URL('../app', import.meta.url));
const PACKAGE_FILE = new URL('../../package.json', import.meta.url);
/** Avoids `localhost`, which may resolve to ::1, where another program could be listening on the same port. */
const LOOPBACK_ADDRESS = '127.0.0.1';
const ALL_INTERFACES = '0.0.0.0';
const DEFAULT_PORT = 8080;

async function run(command: CliCommand): Promise<void> {
  switch (command.kind) {
    case 'help':
      console.log(usageOf(command.command));
      return;
    case 'version':
      console.log(JSON.parse(readFileSync(PACKAGE_FILE, 'utf8')).version);
      return;
    case 'bad':
      console.error(`${command.problem}\nRun tabkeeper --help for usage.`);
      process.exitCode = EXIT_BAD_USAGE;
      return;
    case 'server': {
      const { runServer } = await import('../cli/serverMain.ts');
      return runServer(command.configFile);
    }
    case 'standalone': {
      const { runStandalone } = await import('../cli/serverMain.ts');
      return runStandalone(command);
    }
    case 'ensemble': {
      const { runEnsemble } = await import('../cli/ensembleMain.ts');
      return runEnsemble(command, APP_FOLDER);
    }
    case 'bridge': {
      const { runBridge } = await import('../cli/bridgeCommand.ts');
      return runBridge(command.args);
    }
    case 'diagnose': {
      const { runDiagnose } = await import('../extras/diagnose/node/diagnoseCommand.ts');
      return runDiagnose(command.args);
    }
    case 'explore': {
      const { runExplore } = await import('../extras/simulate/node/explore/exploreCommand.ts');
      return runExplore(command.args);
    }
    case 'join': {
      const { runJoin } = await import('../cli/joinCommand.ts');
      return runJoin(command.args);
    }
    case 'mark': {
      const { runMark } = await import('../extras/lab/node/markCommand.ts');
      return runMark(command.args);
    }
    case 'show': {
      const { runShow } = await import('../cli/showCommand.ts');
      await runShow(command, APP_FOLDER);
      return;
    }
    case 'rooms':
      return serveRooms(command);
  }
}

async function serveRooms(command: Extract<CliCommand, { kind: 'rooms' }>): Promise<void> {
  const { allInterfaces, https, port: namedPort, embedders, hosting } = command;
  const { startRoomServer } = await import('../roomServer/roomServer.ts');
  const { selfSignedCertificate } = await import('../roomServer/selfSignedCertificate.ts');
  const { listLanAddresses } = await import('../roomServer/lanAddresses.ts');
  const { findPortFile, listenOnUsualPort } = await import('../cli/usualPort.ts');
  const { findCodespaceUrl, findIsolation, openBrowserIfInteractive } =
    await import('../cli/desktop.ts');
  const hosts = [LOOPBACK_ADDRESS, ...listLanAddresses().map(({ address }) => address)];
  const findPublicUrl = (port: number): string | null =>
    hosting.startsTunnel ? null : (hosting.publicUrl ?? findCodespaceUrl(process.env, port));
  const certificate = https
    ? await selfSignedCertificate(['localhost', ...hosts], Date.now())
    : null;
  const listen = (where: Omit<ListenOptions, 'host'>) =>
    startRoomServer({
      appFolder: APP_FOLDER,
      host: allInterfaces ? ALL_INTERFACES : LOOPBACK_ADDRESS,
      ...where,
      certificate,
      embedders,
      relayLimits: hosting.limits,
      streamLimits: hosting.streamLimits,
      callers: { ...hosting, codespaceUrl: (port) => findCodespaceUrl(process.env, port) },
      ice: { ...hosting, turnSecret: readTurnSecret(hosting.turnSecretFile) },
      ...(hosting.logs ? { log: logRooms } : { logRefusal: logRooms }),
      sharing: {
        listAddresses: listLanAddresses,
        isolation: findIsolation(process.env),
        report: console.log,
        tunnelEnv: process.env,
        publicUrl: findPublicUrl,
      },
    });
  const open = (url: string): void => {
    // Only `npm start` sets this.
    if (command.mayOpenBrowser && process.env['TABKEEPER_OPEN'] === '1')
      openBrowserIfInteractive(url);
  };
  const usual = { file: findPortFile(process.env), firstPort: DEFAULT_PORT, report: console.log };
  // A named port never moves, because a proxy or a tunnel may lead to it.
  const outcome =
    namedPort === null
      ? await listenOnUsualPort({ ...usual, listen })
      : ({
          kind: 'started',
          server: await listen({ port: namedPort, nextIfTaken: false }),
        } as const);
  if (outcome.kind === 'running') {
    const url = `http://${LOOPBACK_ADDRESS}:${outcome.port}/`;
    const running = `Tabkeeper is already running at ${url}`;
    if (!command.isPlain)
      throw new Error(`${running}\nStop it first, so that these options can apply.`);
    console.log(running);
    return open(url);
  }
  const { server } = outcome;
  closeOnSignal(() => server.close());
  process.on('SIGUSR2', () => void server.sendAway());
  const { port } = server;
  const link = (host: string): string => `${https ? 'https' : 'http'}://${host}:${port}/`;
  const network = allInterfaces ? hosts.slice(1).map(link) : null;
  console.log(`\n${readyText(link(LOOPBACK_ADDRESS), network)}`);
  const publicUrl = findPublicUrl(port);
  if (publicUrl !== null) console.log(publicUrlText(publicUrl, hosting.publicUrl === null));
  console.log('Ctrl+C stops it. Rooms live on in the tabs that are open.');
  if (hosting.startsTunnel) await server.startTunnel();
  open(link(LOOPBACK_ADDRESS));
}

/** @throws Error that omits the file name, in case the secret itself was passed by mistake */
function readTurnSecret(file: string | null): string {
  if (file === null) return '';
  let secret = '';
  try {
    secret = readFileSync(file, 'utf8').trim();
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? String(error.code) : 'no reason given';
    throw new Error(`Cannot read the file given as --turn-secret-file (${code}).`);
  }
  if (secret === '') throw new Error('The file of --turn-secret-file is empty.');
  return secret;
}

const logRooms = (line: string): void => console.log(`${new Date().toISOString()} ${line}`);

/** Under `npm start`, Ctrl+C delivers the signal twice, so a second signal is ignored. */
function closeOnSignal(close: () => Promise<void>): void {
  let stopping: Promise<void> | null = null;
  const stop = (): void => {
    stopping ??= close().then(() => process.exit(0));
  };
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, stop);
}

// Ignore write errors: the reader may exit, as in `tabkeeper ... | head`. A server then continues without a log.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);

try {
  const args = process.argv.slice(2);
  for (const warning of repeatedOptionWarnings(args)) console.error(warning);
  await run(readCommand(args, process.env['PORT']));
} catch (error) {
  const wrongOption = describeParseArgsError(error);
  console.error(wrongOption ?? errorMessage(error));
  process.exitCode = wrongOption === null ? 1 : EXIT_BAD_USAGE;
}

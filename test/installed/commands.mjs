/**
 * Runs every command of the installed program until it has done something useful. The list comes
 * from `--help`, so a new command fails here until it has a check.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { deflateRawSync } from 'node:zlib';
import { run } from '../../scripts/setup/programs.mjs';

/** Long enough for three pages to load and elect a leader on a busy machine. */
const LIMIT_MS = 120_000;
const ROOM = '#room=package&servers=1&key=AAAAAAAAAAAAAAAAAAAAAA';

/** The program and the client of the package that is installed in `project`. */
export class InstalledProgram {
  constructor(project) {
    this.project = project;
    this.folder = join(project, 'node_modules/tabkeeper');
    this.manifest = JSON.parse(readFileSync(join(this.folder, 'package.json'), 'utf8'));
    this.bin = join(this.folder, this.manifest.bin.tabkeeper);
  }

  /** Runs a command to its end and returns its output. */
  run(args, status = 0) {
    return run('node', [this.bin, ...args], { cwd: this.project, timeout: LIMIT_MS, status });
  }

  /** Starts a command, calls `use` with the first output that matches `ready`, and stops the command. */
  async whileRunning(args, ready, use) {
    const child = spawn(process.execPath, [this.bin, ...args], {
      cwd: this.project,
      timeout: LIMIT_MS,
    });
    const closed = once(child, 'close');
    let output = '';
    child.stderr.on('data', (chunk) => (output += chunk));
    const matched = new Promise((resolve) => {
      child.stdout.on('data', (chunk) => {
        output += chunk;
        const match = ready.exec(output);
        if (match) resolve(match[0]);
      });
    });
    try {
      const match = await Promise.race([matched, closed.then(() => null)]);
      if (match === null) throw new Error(`tabkeeper ${args.join(' ')} ended with:\n${output}`);
      return await use(match);
    } finally {
      child.kill();
      await closed;
    }
  }

  /** Calls `use` with the link of a room server on a free port. */
  withRoomServer(use) {
    return this.whileRunning(['--port', '0'], /http:\/\/\S+(?=\s)/, use);
  }

  /** Creates a node through the ZooKeeper server at `address`. */
  async createNode(address, options) {
    const entry = join(this.folder, this.manifest.exports['./client'].import.default);
    const { connect } = await import(pathToFileURL(entry));
    const zk = await connect(address, { connectTimeoutMs: LIMIT_MS });
    try {
      assert.equal(await zk.create('/node', 'data', options), '/node');
    } finally {
      await zk.close();
    }
  }

  write(name, text) {
    writeFileSync(join(this.project, name), text);
    return name;
  }
}

async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  await once(server.close(), 'close');
  return String(port);
}

const fetchText = async (url) => (await fetch(url)).text();

/** Calls `use` with the link of a room whose only server is a `tabkeeper join`. */
const withJoinedRoom = (program, folder, use) =>
  program.withRoomServer((link) =>
    program.whileRunning(['join', link + ROOM, '--data', folder], /server 1/i, () =>
      use(link + ROOM),
    ),
  );

/** By command; the room server has no name. */
const CHECKS = {
  '': (program) =>
    program.withRoomServer(async (link) => assert.match(await fetchText(link), /<title>Tabkeeper/)),

  join: (program) =>
    withJoinedRoom(program, 'joined', () => {
      assert.match(readFileSync(join(program.project, 'joined/room.json'), 'utf8'), /"format"/);
    }),

  bridge: (program) =>
    withJoinedRoom(program, 'bridged', async (link) => {
      const args = ['bridge', link, '--port', await freePort()];
      await program.whileRunning(args, /(?<=Connect to )\S+(?=\s)/, (address) =>
        program.createNode(address),
      );
    }),

  async server(program) {
    program.run(['server', 'no such file'], 2);
    const port = await freePort();
    const config = program.write(
      'zoo.cfg',
      `dataDir=./data\nclientPort=${port}\nclientPortAddress=127.0.0.1\n`,
    );
    await program.whileRunning(['server', config], /\n/, () =>
      program.createNode(`127.0.0.1:${port}`),
    );
  },

  async ensemble(program) {
    const port = await freePort();
    const args = [
      'ensemble',
      '--servers',
      '1',
      '--port',
      port,
      '--set',
      'extendedTypesEnabled=true',
    ];
    await program.whileRunning(args, /\{.*\}/, (line) => {
      assert.equal(JSON.parse(line).connectString, `127.0.0.1:${port}`);
      return program.createNode(`127.0.0.1:${port}`, { ttlMs: 60_000 });
    });
  },

  explore(program) {
    const script = program.write(
      'explored.mjs',
      `import { connect } from 'tabkeeper/client';
      const zk = await connect(process.env.ZOOKEEPER_HOSTS);
      await zk.create('/node');
      await zk.close();`,
    );
    const report = program.run(['explore', '--runs', '2', '--', process.execPath, script], 1);
    assert.match(report, /--replay "v1 lostReply 1:create#1 \/node"/);
  },

  show: (program) =>
    program.whileRunning(
      ['show', program.write('shown.log', 'a log')],
      /http:\/\/\S+(?=\s)/,
      async (link) => {
        assert.equal(await fetchText(new URL(link.split('#show=')[1], link)), 'a log');
      },
    ),

  diagnose(program) {
    const logs = join(import.meta.dirname, '../unit/extras/diagnose/incidents/slow-disk');
    const { outcome, causes } = JSON.parse(program.run(['diagnose', logs, '--json']));
    assert.deepEqual([outcome, causes[0].kind], ['found', 'slowDisk']);
  },

  mark(program) {
    const solution =
      'tabkeeper run 1\nensemble 4 seed=7\n@0 start 1 2 3 4\n@1000 partition 1 2 | 3 4\n';
    const link = `https://lab.example/#challenge=one-cut&run=${deflateRawSync(solution).toString('base64url')}`;
    const file = program.write('answers.csv', `Name;Link\nPupil A;absent\nPupil B;${link}\n`);
    assert.match(program.run(['mark', file]), /^1 of 2 solved/m);
    assert.match(program.run(['mark', file, '--csv']), /^Pupil B,One cut,solved/m);
  },
};

export async function checkCommands(program) {
  assert.equal(program.run(['--version']).trim(), program.manifest.version);
  const usages = program.run(['--help']).matchAll(/^tabkeeper ([\w-]*)/gm);
  const listed = new Set([...usages].map(([, name]) => name));
  assert.deepEqual(
    listed,
    new Set(Object.keys(CHECKS)),
    'each command in --help needs a check in test/installed/commands.mjs',
  );
  for (const check of Object.values(CHECKS)) await check(program);
}

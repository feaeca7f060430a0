/** The commands that `npm start` accepts, and its messages for wrong ones. */

import { describe, expect, it } from 'vitest';
import { readCommand, repeatedOptionWarnings } from '../../../src/cli/commandLine.ts';
import { usageOf } from '../../../src/cli/commandHelp.ts';

const problemOf = (...args: string[]): string => {
  const command = readCommand(args, undefined);
  return command.kind === 'bad' ? command.problem : `understood as ${command.kind}`;
};

describe('the command line', () => {
  it('serves this machine on its usual port by default', () => {
    const usual = { kind: 'rooms', allInterfaces: false, https: false, port: null, embedders: [] };
    expect(readCommand([], undefined)).toMatchObject(usual);
    expect(readCommand([], '')).toMatchObject(usual);
    expect(readCommand([], '9001')).toMatchObject({ ...usual, port: 9001 });
    expect(readCommand(['--port', '9002', '--host', '--https'], '9001')).toMatchObject({
      kind: 'rooms',
      allInterfaces: true,
      https: true,
      port: 9002,
      embedders: [],
    });
    expect(readCommand(['--port=0'], undefined)).toMatchObject({ ...usual, port: 0 });
  });

  it('accepts a running Tabkeeper only if no option says how to serve', () => {
    expect(readCommand(['--no-open'], undefined)).toMatchObject({ isPlain: true });
    expect(readCommand(['--host'], undefined)).toMatchObject({ isPlain: false });
  });

  it('prints its version and its usage', () => {
    for (const word of ['--version', '-v']) {
      expect(readCommand([word], undefined)).toEqual({ kind: 'version' });
    }
    for (const word of ['--help', '-h']) {
      expect(readCommand([word], undefined)).toEqual({ kind: 'help' });
    }
  });

  it('opens one file in the inspector', () => {
    expect(readCommand(['show', 'a.film.gz'], undefined)).toEqual({
      kind: 'show',
      file: 'a.film.gz',
      port: 0,
      mayOpenBrowser: true,
    });
    expect(readCommand(['show', 'a', '--port', '9323', '--no-open'], '80')).toMatchObject({
      port: 9323,
      mayOpenBrowser: false,
    });
    expect(problemOf('show', 'a', '--port', 'x')).toContain('--port is "x"');
    expect(problemOf('show')).toContain('Which file?');
    expect(problemOf('show', 'one', 'two')).toContain('One file at a time');
  });

  it('takes the sites that may embed the app', () => {
    const args = ['--embed', 'http://127.0.0.1:3000', '--embed=https://app.example'];
    expect(readCommand(args, undefined)).toMatchObject({
      embedders: ['http://127.0.0.1:3000', 'https://app.example'],
    });
    for (const wrong of ['app.example', 'https://app.example/', 'https://a b', 'file:///a', '*']) {
      expect(problemOf('--embed', wrong)).toContain('an origin is a scheme, a host');
    }
  });

  it('starts an ensemble for tests, of three servers by default', () => {
    const usual = {
      kind: 'ensemble',
      servers: 3,
      observers: 0,
      clientPort: 0,
      settings: [],
      productionLike: false,
      filmData: false,
    };
    expect(readCommand(['ensemble'], undefined)).toEqual(usual);
    expect(readCommand(['ensemble', '--servers', '5', '--observers=1'], undefined)).toEqual({
      ...usual,
      servers: 5,
      observers: 1,
    });
    expect(readCommand(['ensemble', '--production-like', '--film-data'], undefined)).toEqual({
      ...usual,
      productionLike: true,
      filmData: true,
    });
    expect(problemOf('--film-data')).toMatch(/tabkeeper ensemble --film-data$/);
    expect(problemOf('ensemble', '5')).toContain('tabkeeper ensemble --servers 5');
    expect(problemOf('ensemble', '--servers', 'many')).toContain(
      '"many" is not a number of servers',
    );
    expect(problemOf('--servers', '3')).toContain('tabkeeper ensemble --servers 3');
  });

  it('gives an ensemble a client port and settings, but not the PORT of the environment', () => {
    const args = ['--port', '2181', 'ensemble', '--set', 'snapCount=9', '--set=key = a=b'];
    expect(readCommand(args, undefined)).toMatchObject({
      clientPort: 2181,
      settings: [
        ['snapCount', '9'],
        ['key', 'a=b'],
      ],
    });
    expect(readCommand(['ensemble'], '9001')).toMatchObject({ clientPort: 0 });
    expect(problemOf('ensemble', '--port', 'any')).toContain('--port is "any"');
    expect(problemOf('ensemble', '--set', 'snapCount')).toContain('it takes key=value');
  });

  it.each([
    ['ensemble --host', '"tabkeeper ensemble" has no option --host.'],
    ['ensemble --max-rooms 3', '"tabkeeper ensemble" has no option --max-rooms.'],
    ['server zoo.cfg --port 2181', '"tabkeeper server" has no option --port.'],
    ['--log server 2181 data', '"tabkeeper server" has no option --log.'],
    ['show a.film --host', '"tabkeeper show" has no option --host.'],
    ['--set a=b', '--set needs a command: tabkeeper ensemble --set a=b'],
    ['--port 2181 bridge link', 'Put the command before its options: tabkeeper bridge ...'],
  ])('refuses an option that the command would ignore: %s', (line, problem) => {
    expect(problemOf(...line.split(' '))).toBe(problem);
  });

  it('prints only its own help after any command', () => {
    for (const name of [
      'bridge',
      'diagnose',
      'ensemble',
      'explore',
      'join',
      'mark',
      'server',
      'show',
    ]) {
      expect(readCommand([name, '-h'], undefined)).toEqual({ kind: 'help', command: name });
      expect(readCommand([name, '--help'], undefined)).toEqual({ kind: 'help', command: name });
      expect(new Set(usageOf(name).match(/^tabkeeper \S+/gm))).toEqual(
        new Set([`tabkeeper ${name}`]),
      );
    }
  });

  it('warns when a repeated option overrides an earlier one', () => {
    expect(repeatedOptionWarnings(['join', 'link', '--data', 'a', '--data=b'])).toEqual([
      '--data is given more than once; the last one is used.',
    ]);
    expect(repeatedOptionWarnings(['--embed', 'a', '--embed', 'b', '--port', '1'])).toEqual([]);
  });

  it('starts a server of an ensemble from its zoo.cfg', () => {
    expect(readCommand(['server', 'zoo.cfg'], 'nonsense')).toEqual({
      kind: 'server',
      configFile: 'zoo.cfg',
    });
  });

  it('starts a standalone server from a port and a folder, as ZooKeeper does', () => {
    const usual = { kind: 'standalone', clientPort: 2181, dataDir: '/data' };
    expect(readCommand(['server', '2181', '/data'], undefined)).toEqual({
      ...usual,
      tickTime: null,
      maxClientCnxns: null,
    });
    expect(readCommand(['server', '2181', '/data', '2000', '7'], undefined)).toEqual({
      ...usual,
      tickTime: 2000,
      maxClientCnxns: 7,
    });
    expect(problemOf('server', '2181')).toContain('needs a folder');
    expect(problemOf('server', 'port', '/data')).toContain('"port" is not a port');
    expect(problemOf('server', '2181', '/data', 'often')).toContain(
      '"often" is not a whole number',
    );
    expect(problemOf('server', '2181', '/data', '1', '2', '3')).toContain('a port and a folder');
  });

  it('says what is wrong with a command, and what would work', () => {
    expect(problemOf('--prot', '9000')).toContain("Unknown option '--prot'");
    expect(problemOf('--port')).toContain("'--port <value>' argument missing");
    expect(problemOf('--port', '80.5')).toContain('a whole number from 0 to 65535');
    expect(problemOf('--port', '65536')).toContain('--port is "65536"');
    expect(problemOf('9000')).toContain('For a port: --port 9000');
    expect(problemOf('--host', '10.0.0.7')).toContain('--host takes no address');
    expect(problemOf('server')).toContain('the path of a zoo.cfg');
    expect(readCommand([], 'eighty')).toMatchObject({ kind: 'bad' });
  });
});

/** Faults of a tab's server: what the Worker receives, what the page shows and how they end. */

import { describe, expect, it } from 'vitest';
import { HEALTHY, type ServerCondition } from '../../../../src/faults/serverCondition.ts';
import { type FaultyServer, SeatFaults } from '../../../../src/room/control/seatFaults.ts';
import { SimClock, SimTime } from '../../../../src/platform/sim/simClock.ts';
import { type SessionId, sessionId, sessionIdToString } from '../../../../src/core/wire/ids.ts';
import { SharedFaults } from '../../../../src/room/control/sharedFaults.ts';
import { fakeRoster } from './fakeRoster.ts';

const CLIENT = sessionId(0x100002f3a8d0000n);

/** Server 2 of three. */
class FakeServer implements FaultyServer {
  readonly sid = 2;
  running = true;
  isStopping = false;
  leads = true;
  condition = HEALTHY;
  readonly happened: string[] = [];

  start(): void {
    this.running = true;
  }
  stop(): void {
    this.running = false;
  }
  crash(): void {
    this.running = false;
  }
  restart(): void {
    this.happened.push('restart');
    this.running = true;
  }
  wipe(): Promise<void> {
    this.happened.push('wipe');
    this.running = false;
    return Promise.resolve();
  }
  break(server: number): void {
    this.happened.push(`break ${server}`);
  }
  expire(session: SessionId): void {
    this.happened.push(`expire ${sessionIdToString(session)}`);
  }
  sessions(): Promise<readonly SessionId[]> {
    return Promise.resolve([CLIENT]);
  }
  setCondition(condition: ServerCondition): Promise<void> {
    this.condition = condition;
    return Promise.resolve();
  }
}

function serverWithFaults() {
  const time = new SimTime();
  const server = new FakeServer();
  const clock = new SimClock(time);
  const shared = new SharedFaults('room', fakeRoster(server.sid), clock);
  const faults = new SeatFaults(server, shared, clock, () => {});
  faults.start();
  const order = (line: string, durationMs = 60_000): Promise<string | null> => {
    const given = { line, by: 1, durationMs, servers: [1, 2, 3] };
    return faults.carryOut(given, 'host', () => {
      const command = shared.prepare(given);
      shared.add(command, { text: '', key: '', signature: '' });
      return command;
    });
  };
  return { time, server, faults, order };
}

describe('a fault in a tab', () => {
  it('shows its effect and its author, and ends by itself', async () => {
    const { time, server, faults, order } = serverWithFaults();
    expect(await order('freeze 2', 5_000)).toBeNull();
    expect(server.condition.isFrozen).toBe(true);
    expect(faults.list).toMatchObject([{ text: 'is frozen', by: 1 }]);
    time.runFor(4_999);
    expect(server.condition.isFrozen).toBe(true);
    time.runFor(1);
    expect(server.condition).toEqual(HEALTHY);
    expect(faults.list).toEqual([]);
  });

  it('restarts a crashed server when its time is over', async () => {
    const { time, server, order } = serverWithFaults();
    await order('crash 2', 5_000);
    expect(server.running).toBe(false);
    time.runFor(5_000);
    expect(server.running).toBe(true);
  });

  it.each([
    ['hold 1 > 2', [[1, Infinity]]],
    ['hold 2 > 1', []],
    ['hold 1 2', [[1, Infinity]]],
    ['slow 2 3 50', [[3, 50]]],
    [
      'partition 2 | 1 3',
      [
        [1, Infinity],
        [3, Infinity],
      ],
    ],
  ])('of a link changes the delivery: %s', async (line, delays) => {
    const { server, order } = serverWithFaults();
    expect(await order(line)).toBeNull();
    expect(server.condition.delays).toEqual(delays);
  });

  it('adds to other faults, and replaces one of the same kind', async () => {
    const { server, faults, order } = serverWithFaults();
    for (const line of ['disk 2 slow', 'hold 1 2', 'slow 1 2 20', 'freeze 2']) await order(line);
    expect(server.condition).toEqual({
      ...HEALTHY,
      isFrozen: true,
      disk: 'slow',
      delays: [[1, 20]],
    });
    expect(faults.list).toHaveLength(3);
    faults.end();
    expect(server.condition).toEqual(HEALTHY);
  });

  it('is refused with a reason if it makes no sense', async () => {
    const { server, order } = serverWithFaults();
    expect(await order('start 2')).toContain('is already running');
    expect(await order('thaw 2')).toContain('is not frozen');
    await order('freeze 2');
    expect(await order('freeze 2')).toContain('is frozen');
    expect(await order('stop 2')).toContain('thaw it first');
    expect(await order('crash 2')).toBeNull();
    expect(server.condition.isFrozen).toBe(false);
    expect(await order('crash 2')).toContain('is not running');
    expect(await order('freeze 9')).toContain('there is no server 9');
    expect(await order('melt 2')).toContain('there is no fault "melt"');
  });
});

describe('a partition in a tab', () => {
  it('expires apart from a delay of the same link, and hides it until then', async () => {
    const { time, server, faults, order } = serverWithFaults();
    await order('partition 1 | 2 3', 5_000);
    await order('slow 1 2 20', 9_000);
    expect(server.condition.delays).toEqual([[1, Infinity]]);
    expect(faults.list).toMatchObject([{ part: 'from 1', text: 'is partitioned from server 1' }]);
    time.runFor(5_000);
    expect(server.condition.delays).toEqual([[1, 20]]);
    expect(faults.list).toMatchObject([{ part: 'from 1', state: 'slow' }]);
  });

  it('lasts longer when it is repeated, while other faults keep their time', async () => {
    const { time, server, order } = serverWithFaults();
    await order('disk 2 slow', 5_000);
    await order('partition 1 | 2 3', 5_000);
    time.runFor(3_000);
    await order('partition 1 | 2 3', 5_000);
    time.runFor(3_000);
    expect(server.condition).toEqual({ ...HEALTHY, delays: [[1, Infinity]] });
    time.runFor(2_000);
    expect(server.condition).toEqual(HEALTHY);
  });
});

describe('a server that its own page has stopped or started', () => {
  it('can be started by a fault, and is not started when another fault expires', async () => {
    const { time, server, order } = serverWithFaults();
    server.stop();
    await order('disk 2 slow', 5_000);
    time.runFor(5_000);
    expect(server.running).toBe(false);
    expect(await order('freeze 2')).toBe('Server 2 is not running.');
    expect(await order('start 2')).toBeNull();
    expect(server.running).toBe(true);
  });

  it('is not frozen during its shutdown, which only a crash may interrupt', async () => {
    const { server, order } = serverWithFaults();
    server.isStopping = true;
    expect(await order('freeze 2')).toBe('Server 2 is not running.');
    expect(await order('crash 2')).toBeNull();
  });

  it('can be crashed again', async () => {
    const { server, order } = serverWithFaults();
    await order('crash 2');
    server.start();
    expect(await order('crash 2')).toBeNull();
    expect(server.running).toBe(false);
  });
});

describe('without power, a server', () => {
  it('stays silent until a new process starts on its disk', async () => {
    const { time, server, faults, order } = serverWithFaults();
    expect(await order('powerOff 2', 5_000)).toBeNull();
    expect(server.condition.isFrozen).toBe(true);
    expect(faults.isSilent).toBe(true);
    expect(faults.list).toMatchObject([{ text: 'has no power' }]);
    expect(await order('stop 2')).toContain('has no power: start it first');
    time.runFor(5_000);
    expect(server.happened).toEqual(['restart']);
    expect(server.condition).toEqual(HEALTHY);
  });

  it('starts at once on request', async () => {
    const { server, faults, order } = serverWithFaults();
    await order('freeze 2');
    await order('powerOff 2');
    expect(faults.list).toHaveLength(1);
    expect(await order('start 2')).toBeNull();
    expect(server.happened).toEqual(['restart']);
    expect(faults.list).toEqual([]);
  });
});

describe('other faults of a tab', () => {
  it('wipe a disk, then restart the server on it', async () => {
    const { time, server, faults, order } = serverWithFaults();
    expect(await order('wipe 2', 5_000)).toBeNull();
    expect(server.happened).toEqual(['wipe']);
    expect(faults.list).toMatchObject([
      { state: 'empty', text: 'was stopped, and its disk is empty' },
    ]);
    time.runFor(5_000);
    expect(server.running).toBe(true);
  });

  it('add up clock jumps, and correct the clock in the end', async () => {
    const { time, server, faults, order } = serverWithFaults();
    await order('clock 2 +5000');
    await order('clock 2 -7000');
    expect(server.condition.clockMs).toBe(-2_000);
    expect(faults.list).toMatchObject([{ text: 'has its clock 2000 ms behind' }]);
    time.runFor(60_000);
    expect(server.condition.clockMs).toBe(0);
  });

  it('break connections once, and show that for a moment', async () => {
    const { time, server, faults, order } = serverWithFaults();
    expect(await order('break 2 3')).toBeNull();
    expect(server.happened).toEqual(['break 3']);
    expect(faults.list).toMatchObject([{ text: 'lost its connections with server 3' }]);
    time.runFor(10_000);
    expect(faults.list).toEqual([]);
  });

  it('end a session at its leader only, and list the open sessions', async () => {
    const { server, order } = serverWithFaults();
    const id = sessionIdToString(CLIENT);
    expect(await order('expire 0x99')).toBe(`there is no session 0x99. Open sessions: ${id}.`);
    expect(await order(`expire ${id}`)).toBeNull();
    expect(server.happened).toEqual([`expire ${id}`]);
    server.leads = false;
    expect(await order(`expire ${id}`)).toContain('is no longer the leader');
  });

  it('cut a client off until everything is healed', async () => {
    const { server, order } = serverWithFaults();
    expect(await order(`cut ${CLIENT}`)).toBeNull();
    expect(server.condition.cutOff).toEqual([CLIENT]);
    server.leads = false;
    expect(await order('cut Alice')).toContain('"Alice" is not a session id');
    expect(await order('heal')).toBeNull();
    expect(server.condition.cutOff).toEqual([]);
  });
});

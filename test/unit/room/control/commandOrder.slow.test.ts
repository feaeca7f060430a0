/** A server ends in the state of its host's last command, however late the earlier ones arrive. */

import { describe, expect, it } from 'vitest';
import { ProcessCommands } from '../../../../src/room/control/processCommands.ts';
import { runCommands } from '../../../sim/rooms/commands.ts';
import { controlledRoom, type Member } from './controlledRoom.ts';

const stateOf = ({ server }: Member) =>
  server.condition.isFrozen ? 'frozen' : server.running ? 'running' : 'down';

/** Holds back the control messages of these kinds to `member`. Returns a function that delivers them. */
function holdMessages({ tab }: Member, ...kinds: string[]): () => void {
  const { roster } = tab.session;
  const receive = roster.received.bind(roster);
  const held: Parameters<typeof receive>[] = [];
  roster.received = (envelope, via) => {
    const { message } = envelope;
    const isHeld = message.type === 'control' && kinds.includes(JSON.parse(message.text).kind);
    if (isHeld) held.push([envelope, via]);
    else receive(envelope, via);
  };
  return () => {
    roster.received = receive;
    for (const message of held) receive(...message);
  };
}

describe('a command that signalling has lost', () => {
  it.each([
    ['crash 3', 'heal', 'running'],
    ['heal', 'crash 3', 'down'],
    ['heal', 'freeze 3', 'frozen'],
    ['freeze 3', 'stop 3', 'down'],
    ['crash 3', 'start 3', 'running'],
    ['wipe 3', 'heal', 'running'],
  ])('is repeated, but "%s" does not undo "%s"', async (first, second, state) => {
    const { room, host, third, give } = await controlledRoom();
    room.network.setConnection(third.tab.browser, 'noSignalling');
    const answer = host.control.fault(first);
    await room.run(500);
    room.network.setConnection(third.tab.browser, 'online');
    await room.run(1_000);
    await give(second);
    await room.run(10_000);
    expect(stateOf(third)).toBe(state);
    expect(await answer).toEqual(first === 'heal' ? null : expect.stringContaining('skipped'));
  });

  it('still heals if the later order was refused', async () => {
    const { room, host, third, give } = await controlledRoom();
    await give('crash 3');
    holdMessages(third, 'fault');
    room.network.setConnection(third.tab.browser, 'noSignalling');
    void host.control.fault('heal');
    await room.run(500);
    room.network.setConnection(third.tab.browser, 'online');
    await room.run(1_000);
    expect((await give('freeze 3')).answer).toBe('Server 3 is not running.');
    await room.run(10_000);
    expect(stateOf(third)).toBe('running');
  });
});

describe('an announced Heal', () => {
  it('outranks its sender’s earlier order, which arrives after it', async () => {
    const { room, host, third } = await controlledRoom();
    const deliver = holdMessages(third, 'order');
    for (const line of ['crash 3', 'heal']) void host.control.fault(line);
    await room.run(1_000);
    deliver();
    await room.run(1_000);
    expect(third.server.crashCount).toBe(0);
  });

  it('ends its sender’s earlier order, even one that arrived after the Heal was given', () => {
    const commands = new ProcessCommands();
    commands.orderApplied({ tab: 'host', number: 1 }, 5_000);
    expect(commands.admitHeal({ tab: 'other host', number: 2 }, 1_000)).toBe(false);
    expect(commands.admitHeal({ tab: 'host', number: 2 }, 1_000)).toBe(true);
  });

  it('does not end its sender’s later crash', async () => {
    const { room, host, third } = await controlledRoom();
    const deliver = holdMessages(third, 'fault');
    room.network.setConnection(third.tab.browser, 'noSignalling');
    void host.control.fault('heal');
    await room.run(45_000);
    room.network.setConnection(third.tab.browser, 'online');
    await room.run(2_000);
    void host.control.fault('crash 3');
    await room.run(1_000);
    deliver();
    await room.run(1_000);
    expect(stateOf(third)).toBe('down');
  });

  it('does not end what another host has ordered since', async () => {
    const { room, host, leader, third } = await controlledRoom();
    host.tab.browser.clockSettings.wallOffsetMs = 600_000;
    room.network.setConnection(third.tab.browser, 'noSignalling');
    void host.control.fault('heal');
    await room.run(45_000);
    const deliver = holdMessages(third, 'fault');
    room.network.setConnection(third.tab.browser, 'online');
    await room.run(2_000);
    void leader.control.fault('crash 3');
    await room.run(2_000);
    expect(stateOf(third)).toBe('down');
    deliver();
    await room.run(1_000);
    expect(stateOf(third)).toBe('down');
  });
});

describe.each([600_000, -600_000])('a second host whose clock differs by %i ms', (offsetMs) => {
  it.each([
    ['crash 3', 'start 3', 'running', []],
    ['crash 3', 'heal', 'running', []],
    ['crash 3', 'heal', 'running', ['order']],
    ['heal', 'crash 3', 'down', []],
  ])('follows "%s" with "%s" (%s, losing %j)', async (first, second, state, lost) => {
    const { room, leader, third, give } = await controlledRoom();
    leader.tab.browser.clockSettings.wallOffsetMs = offsetMs;
    await give(first);
    holdMessages(third, ...lost);
    void leader.control.fault(second);
    await room.run(1_000);
    expect(stateOf(third)).toBe(state);
  });
});

it('an order of a version that numbers none applies on arrival', async () => {
  const { room, host, third, give } = await controlledRoom();
  await give('heal');
  host.tab.session.sharedFaults.nextNumber = () => undefined as never;
  for (const line of ['crash 3', 'start 3', 'freeze 3'])
    expect((await give(line)).answer).toBeNull();
  await room.run(1_000);
  expect(stateOf(third)).toBe('frozen');
});

it('a slow wipe does not undo the Heal that follows it', async () => {
  const { room, host, third, give } = await controlledRoom();
  third.tab.browser.storeMs = 3_000;
  void host.control.fault('wipe 3');
  expect((await give('heal')).answer).toBeNull();
  await room.run(10_000);
  expect([stateOf(third), host.control.faults]).toEqual(['running', []]);
});

it.each([1, 2, 7, 46, 61, 30123029, 511479879, 731902566, 993891167])(
  'random commands of two hosts hold (seed %i)',
  async (seed) => {
    const { violations, steps } = await runCommands(seed);
    expect(violations, steps.join('\n')).toEqual([]);
  },
);

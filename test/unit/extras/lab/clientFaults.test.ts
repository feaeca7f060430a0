import { beforeEach, describe, expect, it } from 'vitest';
import { parseRunLine, execute } from '../../../../src/extras/lab/commands.ts';
import { LabWorld } from '../../../../src/extras/lab/labWorld.ts';

const SETUP = {
  participantCount: 3,
  observerCount: 0,
  seed: 7,
  pace: 'quick',
  withoutRule: null,
} as const;

let lab: LabWorld;
/** The events of Alice's session. */
let heard: string[];
let sessions: unknown[];

const run = (line: string): void => execute(parseRunLine(line, 3).command, lab);
const untilHeard = (what: string): void => {
  expect(lab.time.runUntil(() => heard.at(-1) === what, 20_000)).toBe(true);
};

beforeEach(() => {
  heard = [];
  sessions = [];
  lab = new LabWorld(SETUP, {
    record: () => undefined,
    client: (_name, event) => {
      if (event.type === 'connected') {
        heard.push('connected');
        sessions.push(event.sessionId);
      }
      if (event.type === 'lost') heard.push(event.expired ? 'expired' : 'lost');
    },
  });
  run('start 1 2 3');
  lab.time.runFor(1_000);
  run('client Alice 1');
  untilHeard('connected');
});

describe('A lab client', () => {
  it('is notified that its session has expired, and starts a new one', () => {
    const [former] = sessions;
    run('expire Alice');
    untilHeard('expired');
    untilHeard('connected');
    expect(sessions.at(-1)).not.toBe(former);
  });

  it('reaches no server after a cut until the network is healed', () => {
    run('cut Alice');
    untilHeard('lost');
    lab.time.runFor(3_000);
    expect(heard.slice(1)).not.toContain('connected');
    run('heal');
    untilHeard('connected');
  });
});

it('A server keeps working when its clock jumps', () => {
  const wallTime = (): number => lab.ensemble.machine(3).world?.clock.wallTime() ?? 0;
  const before = wallTime();
  run('clock 3 +60000');
  expect(wallTime() - before).toBe(60_000);
  lab.time.runFor(5_000);
  expect(heard).toEqual(['connected']);
  expect(lab.ensemble.serving(3)).toBe(true);
});

it.each(['hold 0x7', 'slow 0x7 50', 'release 0x7'])(
  'the lab refuses %s, and names its own way',
  (line) => {
    expect(() => parseRunLine(line, 3)).toThrow('freeze Alice');
  },
);

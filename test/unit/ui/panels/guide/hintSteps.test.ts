import { describe, expect, it } from 'vitest';
import { sid } from '../../../../../src/core/wire/ids.ts';
import type { ActiveFault } from '../../../../../src/core/ports/command.ts';
import type { Member } from '../../../../../src/room/membership/admin.ts';
import {
  describeStep,
  findDoneSteps as findDoneIn,
  listSteps,
  previewStep,
  type RoomView,
} from '../../../../../src/ui/panels/guide/hintSteps.ts';
import { snapshotOf } from '../../snapshot/snapshotOf.ts';

const stepText = (...args: Parameters<typeof describeStep>) =>
  describeStep(...args) ?? expect.fail();

const down = { state: null, serving: false } as const;
const leader = { state: 'LEADING' } as const;
const follower = {};
const looking = { state: 'LOOKING', serving: false } as const;
const closed = { ...down, presence: 'closed' } as const;
const unused = { ...down, presence: 'absent', disk: 'none' } as const;

/** The first member is this tab's server. */
const room = (...members: readonly Partial<Member>[]): readonly Member[] =>
  members.map((member, index) => ({
    sid: sid(index + 1),
    kind: 'participant',
    isSelf: index === 0,
    disk: 'here',
    presence: 'here',
    state: 'FOLLOWING',
    serving: true,
    zxid: null,
    loggedZxid: null,
    epoch: null,
    clientCount: 0,
    link: null,
    ...member,
  }));

const findDoneSteps = (
  members: readonly Member[],
  previous: number | null,
  done: readonly string[],
  faults: readonly ActiveFault[] = [],
) => findDoneIn(snapshotOf(members, { faults }), previous, done);

const view = (
  members: readonly Member[],
  { faults = [], ...rest }: Partial<RoomView> & { faults?: readonly ActiveFault[] } = {},
): RoomView => ({
  snapshot: snapshotOf(members, { faults }),
  right: 'control',
  mayEdit: true,
  hasDemo: false,
  isInFrame: () => false,
  ...rest,
});

it('leaves out the steps that a room or a link does not allow', () => {
  expect(listSteps(3, 'control').join(' ')).toBe(
    'company replicated succession return newestLog demo cutOff heal',
  );
  expect(listSteps(1, 'control')).toEqual(['company', 'replicated', 'demo', 'cutOff', 'heal']);
  expect(listSteps(3, 'vote')).toEqual(['company', 'replicated', 'succession', 'return']);
});

describe('starting servers is done', () => {
  it('when the room can lose one and keep its quorum', () => {
    expect(findDoneSteps(room(follower, leader, unused), null, [])).toEqual([]);
    expect(findDoneSteps(room(follower, leader, looking), null, [])).toEqual([]);
    expect(findDoneSteps(room(follower, leader, follower), null, [])).toEqual(['company']);
  });

  it('with an observer only if the room has one voter', () => {
    const observer = { kind: 'observer', state: 'OBSERVING' } as const;
    expect(findDoneSteps(room(leader), null, [])).toEqual([]);
    expect(findDoneSteps(room(leader, observer), null, [])).toEqual(['company']);
    expect(findDoneSteps(room(follower, leader, unused, observer), null, [])).toEqual([]);
  });
});

describe('closing the leader is done', () => {
  it.each([
    ['closed', closed],
    ['crashed by a fault', down],
  ])('when it was %s and has a successor', (_how, former) => {
    expect(findDoneSteps(room(looking, looking, former), 3, [])).toEqual([]);
    expect(findDoneSteps(room(follower, leader, former), 3, [])).toEqual(['succession']);
  });

  it('but not when a follower closes, or the leader is only silent', () => {
    expect(findDoneSteps(room(follower, leader, closed), 2, [])).toEqual([]);
    expect(findDoneSteps(room(follower, leader, { presence: 'silent' }), 3, [])).toEqual([]);
  });
});

it('bringing the server back is done when every server that was in the room serves again', () => {
  const isDone = (...members: readonly Partial<Member>[]): boolean =>
    findDoneSteps(room(...members), 2, ['succession']).includes('return');
  expect(isDone(follower, leader, follower, closed, unused)).toBe(false);
  expect(isDone(follower, leader, follower, looking, unused)).toBe(false);
  expect(isDone(follower, leader, follower, follower, unused)).toBe(true);
});

describe('the hint to close the leader', () => {
  const hint = (room: RoomView): string => stepText('succession', room).text;

  it('names its tab or its frame', () => {
    const members = room(follower, follower, leader);
    expect(hint(view(members))).toContain('Close the tab of server 3');
    expect(hint(view(members, { isInFrame: (id) => id === 3 }))).toContain('Choose Close');
  });

  it('never closes the tab that runs the other servers, or one in another browser', () => {
    const isInFrame = (id: number): boolean => id > 1;
    expect(hint(view(room(leader, follower, follower)))).toContain('That is this tab');
    expect(hint(view(room(leader, follower, follower), { isInFrame }))).toContain('Choose Crash');
    const remote = { ...leader, disk: 'elsewhere' } as const;
    expect(hint(view(room(follower, follower, remote)))).toContain('Choose Crash');
  });

  it('asks for another server first if the room would lose its quorum', () => {
    const { title } = stepText('succession', view(room(follower, leader, closed)));
    expect(title).toBe('Start one more server');
  });
});

it('the hint to bring a server back asks for a write that it will miss', () => {
  const { text } = stepText('return', view(room(follower, leader, closed)));
  expect(text).toMatch(/create a node.*Then reopen/);
});

it('does not ask to start a server that is already looking for its leader', () => {
  expect(stepText('return', view(room(looking, leader, follower))).title).toBe(
    'Server 1 is coming back',
  );
});

it.each(['here', 'elsewhere'] as const)(
  'asks for the closed server while a follower that never left is still synchronizing (disk %s)',
  (disk) => {
    const members = room({ serving: false }, { ...closed, disk }, leader);
    expect(stepText('return', view(members)).title).toBe('Bring server 2 back');
  },
);

it('offers no new tab for a server that is only crashed', () => {
  const crashed = view(room(follower, leader, down));
  expect(stepText('return', crashed).action).toBeUndefined();
  expect(stepText('succession', crashed).action).toBeUndefined();
});

describe('with server 3 cut off, the step that asks for it', () => {
  const cut = (server: number, from: number): ActiveFault => ({ kind: 'partition', server, from });
  const faults = [cut(1, 3), cut(2, 3), cut(3, 1), cut(3, 2)];
  const isDone = (...members: readonly Partial<Member>[]): boolean =>
    findDoneSteps(room(...members), null, [], faults).includes('cutOff');

  it('waits for the new leader if server 3 was leading', () => {
    expect(isDone(follower, follower, leader)).toBe(false);
    expect(isDone(looking, follower, leader)).toBe(false);
    expect(isDone(looking, looking, leader)).toBe(false);
    expect(isDone(looking, looking, looking)).toBe(false);
    expect(isDone(follower, leader, looking)).toBe(true);
  });

  it('waits until server 3 stops serving if it was following', () => {
    expect(isDone(follower, leader, follower)).toBe(false);
  });

  it('is followed by healing, which is done when the server is back', () => {
    const isHealed = (third: Partial<Member>, active: readonly ActiveFault[], done = ['cutOff']) =>
      findDoneSteps(room(follower, leader, third), null, done, active).includes('heal');
    expect(isHealed(follower, [], [])).toBe(false);
    expect(isHealed(follower, faults)).toBe(false);
    expect(isHealed(looking, [])).toBe(false);
    expect(isHealed(follower, [])).toBe(true);
  });

  it('says what to watch in the meantime', () => {
    const { title } = stepText('cutOff', view(room(follower, follower, leader), { faults }));
    expect(title).toBe('Watch both sides');
  });
});

describe('a step that is impossible now names what must happen first', () => {
  const all = room(follower, leader, follower);
  const frozen = [{ kind: 'process', server: 1, state: 'frozen' }] as const;
  const cut = [2, 3].map((from) => ({ kind: 'partition', server: 1, from }) as const);

  it.each(['company', 'replicated', 'demo', 'succession', 'return'] as const)(
    '%s, in a frozen or cut-off tab',
    (step) => {
      const title = 'Bring server 1 back';
      expect(stepText(step, view(all, { faults: frozen }))).toEqual({
        title,
        text: 'It is frozen. Press Resume on its card.',
      });
      expect(stepText(step, view(all, { faults: cut }))).toEqual({
        title,
        text: 'It is cut off. Press Heal below the diagram.',
      });
    },
  );

  it('without a leader, a spare server or the right to do it', () => {
    const short = room(follower, leader, closed);
    expect(describeStep('succession', view(room(looking, closed, looking)))).toBeNull();
    expect(stepText('cutOff', view(short)).action).toEqual({ kind: 'openTab' });
    expect(stepText('return', view(short, { right: 'watch' })).action).toBeUndefined();
    expect(stepText('replicated', view(all, { mayEdit: false })).action).toBeUndefined();
    expect(
      stepText('return', view(room(follower, leader, down), { right: 'vote' })).text,
    ).toContain('The host can');
    expect(stepText('return', view(room(down, leader, follower))).text).not.toContain('create');
  });
});

it('never asks to close a tab that also runs the other servers', () => {
  const framed = view(room(leader, follower, follower), {
    right: 'vote',
    isInFrame: (id) => id > 1,
  });
  expect(stepText('succession', framed).text).toBe(
    'Closing it would also close the other servers in this window. Ask the host to crash it, or skip this step.',
  );
});

it.each(['company', 'return', 'heal'] as const)(
  'the step %s does not wait for the quorum that it brings about',
  (step) => {
    expect(previewStep(step, null, false).text).not.toContain('needs a quorum');
  },
);

/** The hints for a newcomer: their order, their text, and when the room shows that they were followed. Pure. */

import { majorityOf } from '../../events/membership.ts';
import type { Member, RoomFault } from '../../room/membership/admin.ts';
import { mayDeleteData, type RoomRight } from '../../room/membership/invites/roomLink.ts';
import { isSeatFree } from '../util/isSeatFree.ts';

/** These names are stored in `tabkeeper.tour`. */
export type StepName =
  | 'company'
  | 'replicated'
  | 'demo'
  | 'succession'
  | 'return'
  | 'cutOff'
  | 'heal';

export type HintAction =
  | { readonly kind: 'openTab' | 'create' | 'demo' | 'replay' | 'learn' }
  | { readonly kind: 'reopen'; readonly sid: number };

export interface HintText {
  readonly title: string;
  readonly text: string;
  readonly action?: HintAction | undefined;
}

export interface RoomView {
  readonly members: readonly Member[];
  readonly faults: readonly RoomFault[];
  readonly mayInjectFaults: boolean;
  readonly hasDemo: boolean;
  /** The demo's lock holder, if closing the leader's tab would end it too. */
  readonly holderWithLeader: string | null;
  /** Whether the server runs in a frame of this tab. */
  readonly isInFrame: (sid: number) => boolean;
}

export const FINAL_HINT: HintText = {
  title: 'That’s the basics',
  text: 'ZooKeeper lets programs agree, even when machines fail. The lessons show why it works.',
  action: { kind: 'learn' },
};

export const REPLAY_HINT: HintText = {
  title: 'That was too fast to see',
  text: 'Watch the election again, slowly: who voted for whom, and why.',
  action: { kind: 'replay' },
};

export const warnOfHolder = (name: string): string =>
  `Closing it also ends ${name}, who holds the lock, so the lock will move.`;

export function listSteps(voterCount: number, right: RoomRight): readonly StepName[] {
  return [
    'company',
    'replicated',
    ...(mayDeleteData(right) ? (['demo'] as const) : []),
    ...(voterCount > 1 ? (['succession', 'return'] as const) : []),
    ...(right === 'control' ? (['cutOff', 'heal'] as const) : []),
  ];
}

const isVoter = ({ kind }: Member): boolean => kind === 'participant';
const isServing = ({ presence, serving }: Member): boolean => presence === 'here' && serving;
/** A silent or cut-off server may still be running. */
const isDown = ({ presence, state }: Member): boolean =>
  presence === 'here' ? state === null : presence !== 'silent' && presence !== 'cutOff';

export const findLeader = (members: readonly Member[]): Member | undefined =>
  members.find((member) => isServing(member) && member.state === 'LEADING');

/** The voters that have been in the room and are not serving now. */
const listMissing = (members: readonly Member[]): readonly Member[] =>
  members.filter(
    (member) =>
      isVoter(member) && ['here', 'elsewhere'].includes(member.disk) && !isServing(member),
  );

/** How many more servers must start before the room can lose one and keep its quorum. */
function countNeeded(members: readonly Member[]): number {
  const voters = members.filter(isVoter);
  // A single voter cannot be spared, so there an observer will do.
  const servingCount = (voters.length === 1 ? members : voters).filter(isServing).length;
  return Math.max(0, majorityOf(voters.length) + 1 - servingCount);
}

/** The servers that a fault cuts off from this one. */
const listCutOff = (
  from: Member,
  members: readonly Member[],
  faults: readonly RoomFault[],
): readonly Member[] =>
  members.filter(({ sid }) =>
    faults.some(
      ({ server, part, state }) =>
        server === Number(sid) && part === `from ${from.sid}` && state === 'held',
    ),
  );

const hasPartition = (faults: readonly RoomFault[]): boolean =>
  faults.some(({ part, state }) => part.startsWith('from ') && state === 'held');

const isRejoining = ({ presence, state, serving }: Member): boolean =>
  presence === 'here' && state !== null && !serving;

/** Whether a partition has had its effect: one side has a leader with a quorum, and the other has stopped serving. */
function hasPartitionSettled(
  leader: Member,
  members: readonly Member[],
  faults: readonly RoomFault[],
): boolean {
  const cutOff = listCutOff(leader, members, faults);
  if (cutOff.length === 0 || cutOff.some(isServing)) return false;
  const voters = members.filter(isVoter);
  return voters.filter(isServing).length >= majorityOf(voters.length);
}

/** The steps that the members show to be done. `previousLeader` is the leader at the last call. */
export function findDoneSteps(
  members: readonly Member[],
  previousLeader: bigint | null,
  done: readonly string[],
  faults: readonly RoomFault[] = [],
): readonly StepName[] {
  const leader = findLeader(members);
  if (leader === undefined) return [];
  const isLeaderReplaced = members.some((each) => each.sid === previousLeader && isDown(each));
  const isEveryoneBack = done.includes('succession') && listMissing(members).length === 0;
  const isHealed = done.includes('cutOff') && !hasPartition(faults) && !members.some(isRejoining);
  return [
    ...(countNeeded(members) === 0 ? (['company'] as const) : []),
    ...(isLeaderReplaced ? (['succession'] as const) : []),
    ...(isEveryoneBack ? (['return'] as const) : []),
    ...(hasPartitionSettled(leader, members, faults) ? (['cutOff'] as const) : []),
    ...(isHealed ? (['heal'] as const) : []),
  ];
}

export function describeStep(step: StepName, room: RoomView): HintText {
  const { members } = room;
  const hasOneVoter = members.filter(isVoter).length === 1;
  switch (step) {
    case 'company':
      return hasOneVoter
        ? {
            title: 'Add a second server',
            text: 'It joins as an observer and copies the data.',
            action: { kind: 'openTab' },
          }
        : describeSpare(room);
    case 'replicated':
      return {
        title: 'Create a znode',
        text: 'A znode is like a small file: a path with data. Every server gets a copy.',
        action: { kind: 'create' },
      };
    case 'demo':
      return {
        title: 'See what ZooKeeper is for',
        text: 'Workers use znodes as a lock, so that exactly one of them does each job.',
        action: { kind: 'demo' },
      };
    case 'succession':
      return countNeeded(members) > 0 ? describeSpare(room) : describeClosingLeader(room);
    case 'return':
      return describeOutOfReach(room) ?? describeReturn(listMissing(members)[0], room);
    case 'cutOff':
      if (isLeaderPartitioned(room)) return PARTITION_HINT;
      return {
        title: 'Cut a server off',
        text: hasOneVoter
          ? 'Choose Partition… in the observer’s ⋯ menu. The leader keeps serving.'
          : 'Choose Partition… in any server’s ⋯ menu. Only the majority keeps serving.',
      };
    case 'heal':
      return hasPartition(room.faults)
        ? {
            title: 'Heal the network',
            text: 'The minority has stopped serving. Press Heal below the diagram.',
          }
        : { title: 'The network is healed', text: 'Watch the logs catch up.' };
  }
}

const LEADER_AND_LOCK = 'The leader is a server, and the lock belongs to a client.';

const describeSpare = (room: RoomView): HintText =>
  describeOutOfReach(room) ?? {
    title: 'Start one more server',
    text: 'Then the room can lose one and keep its quorum.',
    // A new tab cannot take the seat of a server that is only halted.
    action: room.members.some((member) => isVoter(member) && member.presence !== 'here')
      ? { kind: 'openTab' }
      : undefined,
  };

/** Null unless all missing voters have their data in other browsers, so that a new tab could only observe. */
function describeOutOfReach({ members, mayInjectFaults }: RoomView): HintText | null {
  const missing = members.filter(
    (one) => isVoter(one) && (one.presence !== 'here' || one.state === null),
  );
  const sid = missing[0]?.sid;
  const isOutOfReach = ({ presence, disk }: Member): boolean =>
    presence !== 'here' && disk === 'elsewhere';
  if (sid === undefined || !missing.every(isOutOfReach)) return null;
  return {
    title: `Bring server ${sid} back`,
    text: mayInjectFaults
      ? `Reopen it in the browser that has its data. If that is gone, add a server and choose Replace in server ${sid}’s ⋯ menu.`
      : 'Reopen it in the browser that has its data. If that is gone, the host can replace it.',
  };
}

const PARTITION_HINT: HintText = {
  title: 'Watch both sides',
  text: 'Their pings will time out. Only a majority can commit, or elect a leader.',
};

function isLeaderPartitioned({ members, faults }: RoomView): boolean {
  const leader = findLeader(members);
  return leader !== undefined && listCutOff(leader, members, faults).length > 0;
}

function describeClosingLeader(room: RoomView): HintText {
  const { members, mayInjectFaults, isInFrame, hasDemo, holderWithLeader } = room;
  const leader = findLeader(members);
  const sid = Number(leader?.sid);
  const hint = (title: string, text: string, endsWorker: boolean): HintText => {
    if (endsWorker && holderWithLeader !== null)
      return { title, text: `${text} ${warnOfHolder(holderWithLeader)}` };
    return { title, text: hasDemo ? `${text} ${LEADER_AND_LOCK}` : text };
  };
  const close = (text: string): HintText => hint('Close the leader', text, true);
  if (isInFrame(sid))
    return close(`Choose Close in server ${sid}’s ⋯ menu, and watch the election.`);
  // Closing this tab would also close its frames, and another browser's tab is out of reach.
  const canCloseTab = leader?.isSelf
    ? !members.some((member) => isInFrame(Number(member.sid)))
    : leader?.disk === 'here';
  if (!canCloseTab && mayInjectFaults) {
    const text = `Choose Crash in server ${sid}’s ⋯ menu, and watch the election.`;
    return hint('Crash the leader', text, false);
  }
  return close(
    leader?.isSelf
      ? 'That is this tab. Close it, and continue in another one.'
      : `Close the tab of server ${sid}, and watch the election.`,
  );
}

function describeReturn(missing: Member | undefined, { hasDemo }: RoomView): HintText {
  if (missing === undefined) {
    return { title: 'Bring a server back', text: 'Close one, reopen it and watch it catch up.' };
  }
  const { presence } = missing;
  if (presence === 'here' && missing.state !== null)
    return {
      title: `Server ${missing.sid} is coming back`,
      text: 'That takes only a moment. The button above the diagram replays it.',
    };
  const verb = presence === 'here' ? 'start' : 'reopen';
  return {
    title: `Bring server ${missing.sid} back`,
    text: hasDemo
      ? `The workers keep writing without it. Now ${verb} it, and replay how it catches up.`
      : `First create a znode that it will miss. Then ${verb} it, and replay how it catches up.`,
    action: isSeatFree(missing) ? { kind: 'reopen', sid: Number(missing.sid) } : undefined,
  };
}

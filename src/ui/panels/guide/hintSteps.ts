/** The hints for a newcomer: their order, their text, and when the room shows that they were followed. Pure. */

import { cutsLink } from '../../../events/state/recordedFaults.ts';
import type { Member } from '../../../room/membership/admin.ts';
import { mayDeleteData, type RoomRight } from '../../../room/membership/invites/roomLink.ts';
import type { Present } from '../../state/present.ts';
import { isSeatFree } from '../../base/util/isSeatFree.ts';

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
  readonly present: Present;
  readonly right: RoomRight;
  readonly mayEdit: boolean;
  readonly hasDemo: boolean;
  /** The demo's lock holder, if closing the leader's tab would end it too. */
  readonly holderWithLeader: string | null;
  /** Whether the server runs in a frame of this tab. */
  readonly isInFrame: (sid: number) => boolean;
}

export const FINAL_HINT: HintText = {
  title: 'You have finished the guide',
  text: 'ZooKeeper lets programs agree, even when machines fail. The lessons show why it works.',
  action: { kind: 'learn' },
};

export const REPLAY_HINT: HintText = {
  title: 'That was too fast to see',
  text: 'Watch the election again, slowly: who voted for whom, and why.',
  action: { kind: 'replay' },
};

/** The steps that end by offering the replay of the server that came back. */
export const RECAP_STEPS = ['return', 'heal'] as const;
export type RecapStep = (typeof RECAP_STEPS)[number];

export const describeRecap = (step: RecapStep, sid: number): HintText => ({
  title: `Server ${sid} is back`,
  text:
    step === 'return'
      ? 'See what it loaded from its disk, how it found the leader, and how it caught up.'
      : 'See how it caught up, and what became of any write that only it had.',
  action: { kind: 'replay' },
});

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

/** A server that is cut off from the leader does not count, even before it has noticed. */
const isInSync = ({ sid, presence, serving }: Member, { leader, reaches }: Present): boolean =>
  presence === 'here' && serving && leader !== null && reaches(leader.sid, sid);
/** A silent or cut-off server may still be running. */
const isDown = ({ presence, state }: Member): boolean =>
  presence === 'here' ? state === null : presence !== 'silent' && presence !== 'cutOff';

/** The voters that have been in the room and are not serving now. */
const listMissing = (present: Present): readonly Member[] =>
  present.voters.filter(
    (voter) => ['here', 'elsewhere'].includes(voter.disk) && !isInSync(voter, present),
  );

/** Whether the room can lose its leader and elect another. */
function hasSpare(present: Present): boolean {
  const others = present.members.filter((one) => one !== present.leader && isInSync(one, present));
  // A single voter cannot be spared, so there an observer will do.
  return present.voters.length === 1 ? others.length > 0 : present.canElect(others);
}

export const hasPartition = ({ faults }: Present): boolean => faults.some(cutsLink);

const isRejoining = ({ presence, state, serving }: Member): boolean =>
  presence === 'here' && state !== null && !serving;

/** Whether a partition has had its effect: one side has a leader with a quorum, and the other has stopped serving. */
function hasPartitionSettled(leader: Member, present: Present): boolean {
  const { members, reaches, canElect } = present;
  const cutOff = members.filter(({ sid }) => !reaches(leader.sid, sid));
  if (cutOff.length === 0 || cutOff.some(({ presence, serving }) => presence === 'here' && serving))
    return false;
  return canElect(members.filter((one) => isInSync(one, present)));
}

/** The steps that the room shows to be done. `previousLeader` is the last leader before this call. */
export function findDoneSteps(
  present: Present,
  previousLeader: bigint | null,
  done: readonly string[],
): readonly StepName[] {
  const { leader, members } = present;
  if (leader === null) return [];
  const isLeaderReplaced = members.some((each) => each.sid === previousLeader && isDown(each));
  const isEveryoneBack = done.includes('succession') && listMissing(present).length === 0;
  const isHealed = done.includes('cutOff') && !hasPartition(present) && !members.some(isRejoining);
  return [
    ...(hasSpare(present) ? (['company'] as const) : []),
    ...(isLeaderReplaced ? (['succession'] as const) : []),
    ...(isEveryoneBack ? (['return'] as const) : []),
    ...(hasPartitionSettled(leader, present) ? (['cutOff'] as const) : []),
    ...(isHealed ? (['heal'] as const) : []),
  ];
}

export const WAITING_HINT: HintText = {
  title: 'The guide is waiting',
  text: 'Its next step appears here when this server is part of a quorum.',
};

/** What the step asks for, or else what must happen first. */
export function describeStep(step: StepName, room: RoomView): HintText {
  const { present, right, mayEdit } = room;
  if (step === 'cutOff' && hasPartition(present))
    return present.hasQuorum ? PARTITION_HINT : describeHeal(present);
  if (step === 'heal') return describeHeal(present);
  if (present.leader === null) return WAITING_HINT;
  if ((step === 'replicated' || step === 'demo') && !present.isCurrent)
    return (
      describeObstacle(
        present.members.find(({ isSelf }) => isSelf),
        room,
      ) ?? WAITING_HINT
    );
  if (step === 'replicated' && !mayEdit)
    return {
      title: 'Wait for a znode',
      text: 'This link cannot write. When somebody creates a znode, every server gets a copy.',
    };
  const hint = describeRequest(step, room);
  const needsSeat =
    hint.action?.kind === 'reopen' ||
    (hint.action?.kind === 'openTab' && present.voters.length > 1);
  return needsSeat && right === 'watch'
    ? { title: 'Wait for another voter', text: 'This link cannot start one, but the host can.' }
    : hint;
}

function describeRequest(step: Exclude<StepName, 'heal'>, room: RoomView): HintText {
  const { present } = room;
  const hasOneVoter = present.voters.length === 1;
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
      return hasSpare(present) ? describeClosingLeader(room) : describeSpare(room);
    case 'return':
      return (
        describeOutOfReach(room) ??
        describeReturn(
          listMissing(present).find((one) => !isOutOfReach(one)),
          room,
        )
      );
    case 'cutOff':
      if (!hasSpare(present)) return describeRequest('company', room);
      return {
        title: 'Cut a server off',
        text: hasOneVoter
          ? 'Choose Partition… in the observer’s ⋯ menu. The leader keeps serving.'
          : 'Choose Partition… in any server’s ⋯ menu. Only the majority keeps serving.',
      };
  }
}

function describeHeal(present: Present): HintText {
  if (!hasPartition(present))
    return { title: 'The network is healed', text: 'Watch the logs catch up.' };
  return {
    title: 'Heal the network',
    text: present.hasQuorum
      ? 'The minority cannot commit anything. Press Heal below the diagram.'
      : 'No side has a majority. Press Heal below the diagram.',
  };
}

/** How to bring back a server whose tab is still open. Null if nothing keeps it away. */
function describeObstacle(
  member: Member | undefined,
  { present, right }: RoomView,
): HintText | null {
  if (member === undefined || ['absent', 'closed', 'crashed'].includes(member.presence))
    return null;
  const { sid, presence, state } = member;
  const title = `Bring server ${sid} back`;
  const ask = (problem: string, remedy: string): HintText => {
    const otherwise =
      member.isSelf && present.faults.some(({ server }) => server === Number(sid))
        ? 'Press Heal this server below the diagram.'
        : 'The host can change that.';
    return { title, text: `${problem} ${right === 'control' ? remedy : otherwise}` };
  };
  const halt = present.haltOf(sid);
  if (halt === 'frozen') return ask('It is frozen.', 'Press Resume on its card.');
  if (halt !== null || (presence === 'here' && state === null))
    return ask('It is not running.', 'Press Start on its card.');
  if (!present.reaches(sid, present.leader?.sid ?? sid))
    return ask('It is cut off.', 'Press Heal below the diagram.');
  return presence === 'here'
    ? null
    : { title, text: 'It does not respond. Its tab may be asleep or offline.' };
}

const describeComing = ({ sid }: Member): HintText => ({
  title: `Server ${sid} is coming back`,
  text: 'That takes only a moment. The button above the diagram replays it.',
});

const LEADER_AND_LOCK = 'The leader is a server, and the lock belongs to a client.';

function describeSpare(room: RoomView): HintText {
  const { present } = room;
  const text = 'Then the room can lose one and keep its quorum.';
  // A new tab cannot take the seat of a server that is only halted.
  if (present.voters.some(isSeatFree))
    return { title: 'Start one more server', text, action: { kind: 'openTab' } };
  const missing = present.voters.find((one) => !isInSync(one, present) && !isOutOfReach(one));
  if (missing !== undefined)
    return (
      describeObstacle(missing, room) ?? { title: `Wait for server ${missing.sid} to join`, text }
    );
  return (
    describeOutOfReach(room) ?? {
      title: 'The room cannot spare its leader',
      text: hasPartition(present)
        ? 'The others cannot reach each other until the network is healed.'
        : 'That takes at least three voters.',
    }
  );
}

const isOutOfReach = ({ presence, disk }: Member): boolean =>
  ['absent', 'closed', 'crashed'].includes(presence) && disk === 'elsewhere';

/** Null unless all missing voters have their data in other browsers, so that a new tab could only observe. */
function describeOutOfReach({ present, right }: RoomView): HintText | null {
  const missing = listMissing(present);
  const sid = missing[0]?.sid;
  if (sid === undefined || !missing.every(isOutOfReach)) return null;
  return {
    title: `Bring server ${sid} back`,
    text:
      right === 'control'
        ? `Reopen it in the browser that has its data. If that is gone, add a server and choose Replace in server ${sid}’s ⋯ menu.`
        : 'Reopen it in the browser that has its data. If that is gone, the host can replace it.',
  };
}

const PARTITION_HINT: HintText = {
  title: 'Watch both sides',
  text: 'Their pings will time out. Only a majority can commit, or elect a leader.',
};

function describeClosingLeader(room: RoomView): HintText {
  const { present, right, isInFrame, hasDemo, holderWithLeader } = room;
  const { leader, members } = present;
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
  if (!canCloseTab && right === 'control') {
    const text = `Choose Crash in server ${sid}’s ⋯ menu, and watch the election.`;
    return hint('Crash the leader', text, false);
  }
  if (!canCloseTab && leader?.isSelf) {
    const text =
      'Closing it would also close the other servers in this window. Ask the host to crash it, or skip this step.';
    return hint('This server is the leader', text, false);
  }
  if (!canCloseTab)
    return close(
      `Server ${sid} runs elsewhere. Ask whoever has it to close it, and watch the election.`,
    );
  return close(
    leader?.isSelf
      ? 'That is this tab. Close it, and continue in another one.'
      : `Close the tab of server ${sid}, and watch the election.`,
  );
}

function describeReturn(missing: Member | undefined, room: RoomView): HintText {
  if (missing === undefined) {
    return { title: 'Bring a server back', text: 'Close one, reopen it and watch it catch up.' };
  }
  const { present, hasDemo, right, mayEdit } = room;
  const { presence, state, sid } = missing;
  const canStart =
    presence === 'here' &&
    state === null &&
    right === 'control' &&
    present.haltOf(sid) !== 'frozen';
  if (!canStart && !isSeatFree(missing))
    return describeObstacle(missing, room) ?? describeComing(missing);
  const verb = presence === 'here' ? 'start' : 'reopen';
  return {
    title: `Bring server ${missing.sid} back`,
    text: hasDemo
      ? `The workers keep writing without it. Now ${verb} it, and replay how it catches up.`
      : present.isCurrent && mayEdit
        ? `First create a znode that it will miss. Then ${verb} it, and replay how it catches up.`
        : `Now ${verb} it, and replay how it catches up.`,
    action: isSeatFree(missing) ? { kind: 'reopen', sid: Number(missing.sid) } : undefined,
  };
}

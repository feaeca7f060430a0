/** Each mutant removes one of the room's rules. The test that it names must notice, or else the random seeds. See `scripts/sim/mutation.mjs`. */

const removal = (test: string, module: string, from: string, to: string) => ({
  name: `without "${test}"`,
  test,
  file: `room/membership/seats/${module}.ts`,
  from,
  to,
});

export const ROOM_MUTANTS = [
  removal(
    'a founder whose record was deleted gives out no more seats',
    'ledger',
    '{ ...history, isFounder: false }',
    'history',
  ),
  removal(
    'a first disk that the leader let in abstains',
    'grantRules',
    ' && !isLeaderGrant(bound)',
    '',
  ),
  removal(
    'do not let an empty disk in a promoted seat vote',
    'grantRules',
    ' && !isLeaderGrant(bound) && !wasPromoted',
    '',
  ),
  removal(
    'a new disk waits until a majority has stored its grant',
    'grantRules',
    '!isLeaderGrant(bound) ||',
    'true ||',
  ),
  removal(
    'a leader that has lost its quorum grants nothing',
    'grantRules',
    '!isQuorum(view, view.voters, serves)',
    'false',
  ),
  removal(
    'an observer is granted its seat before it is promoted',
    'grants',
    'of newVoters',
    'of []',
  ),
  removal(
    'no seat is granted during a reconfiguration',
    'grantRules',
    'view.isReconfiguring',
    'false',
  ),
  removal(
    'a voter that has missed a grant gets no link',
    'admission',
    '!willCatchUp &&',
    'false &&',
  ),
  removal(
    'a voter does not count for a grant while it links to one that lacks it',
    'grantRules',
    'state.hasStalePeer !== true',
    'true',
  ),
  removal(
    'by the leader, whatever a newcomer asks for',
    'grantRules',
    '!mayReuse(view, sid)',
    'false',
  ),
  removal(
    'once its promotion was begun',
    'seatReuse',
    'return bound.isReusable === true',
    'return true',
  ),
  removal('reused before: true', 'grantRules', '? 1 : 0', '? 0 : 0'),
  removal('if it was an initial voter', 'seatReuse', 'if (isVotingSeat(view, sid))', 'if (false)'),
  removal(
    'while its observer is frozen',
    'seatReuse',
    '({ isForeign, state }) =>',
    '({ isForeign, state, silent }) => !silent &&',
  ),
  removal(
    'if an older build may have promoted it',
    'seatReuse',
    'older.mayHavePromotedWithoutGrant(view)',
    'false',
  ),
  removal(
    'does not overwrite its only copy',
    'seatChoice',
    "if (application === 'reuse')",
    'if (false)',
  ),
  removal(
    'keeps its old copy while',
    'seatReuse',
    'view.report?.serving !== true',
    'view.report === null',
  ),
  removal(
    'while an earlier change is unfinished',
    'grantRules',
    'view.report?.nextVoters !== undefined',
    'false',
  ),
  {
    name: 'a repeated order undoes a later command of its sender',
    scenario: 'runCommands',
    file: 'room/control/processCommands.ts',
    from: 'return isLatest',
    to: 'return true',
  },
  {
    name: 'a repeated Heal undoes a later order of its sender',
    scenario: 'runCommands',
    file: 'room/control/processCommands.ts',
    from: ' || !this.#applied.isBelow(heal)',
    to: '',
  },
  {
    name: 'a voter is wiped without waiting for answers',
    scenario: 'runCommands',
    file: 'room/control/wipeGuard.ts',
    from: 'await this.#awaitAnswers(reachability)',
    to: '[]',
  },
  {
    name: 'a wipe ignores the next voters',
    scenario: 'runCommands',
    file: 'room/control/wipeGuard.ts',
    from: 'this.changes.all.some(isEndangered)',
    to: 'false',
  },
  {
    name: 'a voter is wiped although too few have answered',
    test: 'refuses to wipe a voter that has lost its network',
    file: 'room/control/wipeGuard.ts',
    from: ', ...unheard]',
    to: ']',
  },
  {
    name: 'servers of different histories link to each other',
    file: 'room/membership/seats/admission.ts',
    from: 'history?.id !== view.history.id',
    to: 'false',
  },
  {
    name: 'any member gives out a seat that it believes unused',
    file: 'room/membership/seats/historyChoice.ts',
    from: '(target), isFounder: false',
    to: '(target), isFounder: true',
    also: [
      {
        file: 'room/membership/seats/recordInvariants.ts',
        from: '!after.history.isFounder',
        to: 'true',
      },
    ],
  },
  {
    name: 'a visitor starts a room that was made with "Open a room"',
    file: 'room/session/roomSession.ts',
    from: '!startsOnce(this.#link)',
    to: 'true',
  },
  {
    name: 'a browser with data moves to another history by itself',
    file: 'room/membership/seats/history.ts',
    from: '.length <= servers / 2',
    to: '.length <= servers',
    also: [
      {
        file: 'room/membership/seats/historyChoice.ts',
        from: '(disk) => disk.hasData',
        to: '() => false',
      },
    ],
  },
];

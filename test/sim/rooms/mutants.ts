/** Each mutant removes one of the room's rules. The simulation must notice. See `scripts/sim/mutation.mjs`. */

export const ROOM_MUTANTS = [
  {
    name: 'servers of different histories link to each other',
    file: 'room/membership/seats/foreignHistory.ts',
    from: 'if (!isOlderBuild(theirs)) return true;',
    to: 'if (!isOlderBuild(theirs)) return false;',
  },
  {
    name: 'any member gives out a seat that it believes unused',
    file: 'room/membership/seats/historyChoice.ts',
    from: '...target.history, isFounder: false',
    to: '...target.history, isFounder: true',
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

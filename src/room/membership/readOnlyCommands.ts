/**
 * The read-only four-letter words that a room's servers answer. Words that reset statistics or list every watch of a
 * large tree are left out.
 */
export const READ_ONLY_COMMANDS: readonly string[] = [
  'conf',
  'cons',
  'dump',
  'envi',
  'hash',
  'isro',
  'mntr',
  'ruok',
  'srvr',
  'stat',
  'wchs',
];

/** The exercises of the Code page, in its order. The course links to them, and must not import that page's code. */

export const EXERCISE_TITLES = {
  'config-watch': 'A configuration watch',
  membership: 'Group membership',
  herd: 'The herd effect',
  fencing: 'Fencing',
  lock: 'A lock',
  counter: 'A counter',
  election: 'Leader election',
  'work-queue': 'A work queue',
} as const;

export type ExerciseId = keyof typeof EXERCISE_TITLES;

/** The znodes that a room's page writes by itself, for its demo and its polls. Pure. */

export const DEMO_PATH = '/demo';

// These are below `DEMO_PATH`.
/** The workers' lock. */
export const LOCK = '/lock';
/** The phones' lock. In a demo started by version 1.1.0, this znode is missing until a page creates it. */
export const MICROPHONE = '/microphone';
export const WORKERS = '/workers';
/** The demo runs while this exists. */
export const COLOUR = '/colour';
export const JOBS = '/jobs';
/** Empty until a worker finds a job lost or repeated. */
export const PROBLEM = '/problem';
/** The number of suggestions that have been tried. */
export const STEP = '/step';

export const AUDIENCE_PATH = '/tabkeeper-polls';
export const QUESTION_PATH = `${AUDIENCE_PATH}/question`;
/** Anyone can write this znode. Its version is the counter's value. */
export const COUNTER_PATH = `${AUDIENCE_PATH}/counter`;
export const ANSWERS_PREFIX = `${AUDIENCE_PATH}/answers-`;

/** Size limits of a run. */

/** Maximum number of commands, far more than anyone enters by hand. A run this long still replays within seconds. */
export const MAX_COMMANDS_COUNT = 10_000;
/** Maximum length of a run's text, in characters. */
export const MAX_RUN_LENGTH = 1024 * 1024;
/** Maximum number of voters. The same limit applies separately to observers. */
export const MAX_SERVERS_COUNT = 9;
/** Maximum total size of the initial data, which the servers reload for each backward seek and each continuation. */
export const MAX_DATA_BYTES = 16 * 1024 * 1024;
/** Maximum size of a zip file that holds a run and its data. */
export const MAX_RUN_FILE_BYTES = MAX_DATA_BYTES + MAX_RUN_LENGTH;

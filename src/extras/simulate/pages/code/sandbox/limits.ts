/** The limits on a visitor's code and on what the sandbox sends back. docs/simulate.md lists them. */

export const MAX_CODE_LENGTH = 50_000;

/** Iterations of all the visitor's loops in one run. */
export const MAX_LOOP_COUNT = 1_000_000;
/** Maximum total size of the arrays, buffers and repeated strings that one run may create. */
export const MAX_ALLOCATED_BYTES = 256 * 1024 * 1024;

/** How often the sandbox reports that it is alive. */
export const HEARTBEAT_MS = 250;
/** The sandbox is stopped after this long without a heartbeat. */
export const MAX_SILENCE_MS = 5_000;
/** Loading the simulator can take a while on a slow device, and none of the visitor's code runs meanwhile. */
export const MAX_START_MS = 30_000;
/** The sandbox is stopped if it is alive but finishes no run for this long. */
export const MAX_RUN_MS = 20_000;

export const MAX_MESSAGE_LENGTH = 16 * 1024 * 1024;
export const MAX_MESSAGES_PER_HEARTBEAT = 10_000;
export const MAX_OUTPUT_COUNT = 1_000;
/** Maximum length of each list in a recording, such as its calls. */
export const MAX_ENTRY_COUNT = 20_000;
export const MAX_STEP_COUNT = 100;
export const MAX_CLIENT_COUNT = 128;
export const MAX_SERVER_COUNT = 16;

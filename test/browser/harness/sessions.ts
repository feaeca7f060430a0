/** The session timeouts of the harness's rooms. */

import type { TabSettings } from '../../../src/testing/playwright/tabSettings.ts';

/** A tab asks for 10 s, and a busy machine can stall it for longer. This raises every session to the most that a room grants. */
export const LONG_SESSIONS: TabSettings = { minSessionTimeoutMs: 40_000 };

/** For a test that waits for a session or a client to time out. Clients get the timeout that they ask for. */
export const REQUESTED_SESSIONS: TabSettings = {};

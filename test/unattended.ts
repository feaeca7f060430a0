/**
 * Whether nobody watches this run: in CI, and when `scripts/suites/runSuites.mjs` runs a whole suite. Such a run retries
 * a failed test of real servers or browsers once.
 */
export const IS_UNATTENDED = process.env['CI'] === 'true' || process.env['TEST_UNATTENDED'] === '1';

import base from './playwright.config.ts';
export default { ...base, timeout: 80_000, expect: { timeout: 15_000 }, maxFailures: 4, reporter: 'list', use: { ...base.use, actionTimeout: 15_000 } };

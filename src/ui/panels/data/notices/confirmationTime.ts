/** How long a confirmation stays. Tests use it too, and `tsc` cannot see the exports of a Svelte file. */
export const CONFIRMATION_MS = 8_000;

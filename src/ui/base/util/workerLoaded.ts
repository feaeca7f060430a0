/** The first message of each of the app's Workers. The build adds it, because browsers have no event for a Worker that has loaded. */
export const WORKER_LOADED = 'tabkeeper worker loaded';

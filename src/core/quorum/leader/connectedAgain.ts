/**
 * The close reason a leader reports when a follower's new connection replaces its old one. The
 * server log counts these to detect a duplicate myid.
 */
export const RECONNECTED_CLOSE_REASON = 'it has connected again';

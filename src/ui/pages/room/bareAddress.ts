/**
 * Advice for people who copy the address bar into another browser or a private window to start a
 * second server. That address has no secret, so it allows only watching.
 */
export const BARE_ADDRESS =
  'This address only lets you watch. To run a voter here, press Invite in the room’s first tab, choose “Can join as a server”, and open that link.';

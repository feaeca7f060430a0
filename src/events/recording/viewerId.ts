/** The id of a viewer: a guest whose link may only watch, and whose tab runs no server. Pure. */

/**
 * Stands in for a sid wherever a tab needs one: at the viewer's end of a peer link, and in the events that its page
 * records about the room. All viewers share it, and no server of a room can have it.
 */
export const VIEWER_ID = 256;

/** Events for the user's actions in this page that no server reports. The tour listens to them. */

export type Deed =
  /** A node was created or read in the data tree or the console. */
  | { readonly type: 'created' | 'read'; readonly path: string }
  /** The user has set a watch on a node's data, or such a watch has fired after a change. */
  | { readonly type: 'watchSet' | 'watchFired'; readonly path: string }
  /** The user looks at a past moment of this server's history. */
  | { readonly type: 'lookedBack' };

const listeners = new Set<(deed: Deed) => void>();

export function tellDeed(deed: Deed): void {
  for (const listener of listeners) listener(deed);
}

/** Returns a function that stops it. */
export function onDeed(listener: (deed: Deed) => void): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

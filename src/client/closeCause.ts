/** Why Tabkeeper's own code closes a client. The client, the recipes and the test fixtures can come from different bundles. */

export type CloseCause =
  /** A recipe treats the session as expired. */
  | 'givenUp'
  /** A recipe must not replace the session. */
  | 'testEnded'
  /** On an error: its request failed because the client was closed. */
  | 'clientClosed';

/** A client can have several causes. */
const keyOf = (cause: CloseCause): symbol => Symbol.for(`tabkeeper.${cause}`);

export const setCloseCause = (client: object, cause: CloseCause): void =>
  void Reflect.defineProperty(client, keyOf(cause), { value: true });

export const hasCloseCause = (client: object, cause: CloseCause): boolean => keyOf(cause) in client;

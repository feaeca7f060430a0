/** A request to the HTTP API of `tabkeeper ensemble`, as its routes see it. */

export interface RouteRequest {
  readonly method: string;
  /** The decoded segments of the URL's path. */
  readonly path: readonly string[];
  readonly query: URLSearchParams;
  /** The default limit suits a fault command or a note. */
  readBody(maxBytes?: number): Promise<string>;
}

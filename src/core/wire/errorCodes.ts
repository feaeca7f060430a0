/** ZooKeeper's error codes (`KeeperException.Code`) and the error class that carries them. */

export const ErrorCode = {
  Ok: 0,
  SystemError: -1,
  RuntimeInconsistency: -2,
  DataInconsistency: -3,
  ConnectionLoss: -4,
  MarshallingError: -5,
  Unimplemented: -6,
  OperationTimeout: -7,
  BadArguments: -8,
  UnknownSession: -12,
  NewConfigNoQuorum: -13,
  ReconfigInProgress: -14,
  APIError: -100,
  NoNode: -101,
  NoAuth: -102,
  BadVersion: -103,
  NoChildrenForEphemerals: -108,
  NodeExists: -110,
  NotEmpty: -111,
  SessionExpired: -112,
  InvalidCallback: -113,
  InvalidACL: -114,
  AuthFailed: -115,
  SessionMoved: -118,
  NotReadOnly: -119,
  EphemeralOnLocalSession: -120,
  NoWatcher: -121,
  RequestTimeout: -122,
  ReconfigDisabled: -123,
  SessionClosedRequireSaslAuth: -124,
  QuotaExceeded: -125,
  ThrottledOp: -127,
} as const;

const names = new Map<number, string>(
  Object.entries(ErrorCode).map(([name, code]) => [code, name]),
);

/** `NoNode`, or `error -77` for an unknown code. */
export const errorName = (code: number): string => names.get(code) ?? `error ${code}`;

/** An operation failed with one of ZooKeeper's error codes. */
export class KeeperError extends Error {
  override readonly name = 'KeeperError';
  readonly code: number;
  /** The path the error is about, if any. */
  readonly path: string | null;

  /** `meaning` is an optional human-readable explanation, appended to the message. */
  constructor(code: number, path: string | null = null, meaning?: string) {
    const subject = path === null ? errorName(code) : `${errorName(code)} for ${path}`;
    super(meaning === undefined ? subject : `${subject}: ${meaning}`);
    this.code = code;
    this.path = path;
  }
}

/**
 * Whether `error` is a `KeeperError` with one of these codes. Compares the code rather than the
 * class, because a recipe's client may come from another bundle or frame.
 */
export const hasCode = (error: unknown, ...codes: readonly number[]): error is KeeperError =>
  codes.some((code) => code === Reflect.get(Object(error), 'code'));

/** For `promise.catch()`: turns the errors with these codes into null, and rethrows the others. */
export const nullOn =
  (...codes: readonly number[]) =>
  (error: unknown): null => {
    if (hasCode(error, ...codes)) return null;
    throw error;
  };

/**
 * Creates the error that a server throws to reject a request. The client receives only the code. No
 * stack trace is captured, because that would take longer than sending the reply.
 */
export function refusal(code: number, path: string | null = null): KeeperError {
  // Only V8 reads this limit; elsewhere it has no effect.
  const engine = Error as { stackTraceLimit?: number | undefined };
  const { stackTraceLimit } = engine;
  engine.stackTraceLimit = 0;
  const error = new KeeperError(code, path);
  engine.stackTraceLimit = stackTraceLimit;
  return error;
}

/** How a call fails if its ensemble closes first. */

export class ClosedError extends Error {
  /** For the recipes, which come from another bundle. */
  readonly isEnsembleClosed = true;
}

/**
 * Runs a wait that its test may abandon, as in `waitForEvent(...).then(record)` for an event that must not occur. Closing
 * the ensemble rejects the promise but marks it as handled, because an unhandled rejection would fail the test run.
 */
export function runAbandonable<Value>(wait: () => Promise<Value>): Promise<Value> {
  const result = new Promise<Value>((resolve) => resolve(wait())).catch((error: unknown) => {
    if (error instanceof ClosedError) void then(null, () => null);
    throw error;
  });
  const then: Promise<Value>['then'] = result.then.bind(result);
  // The rejection would otherwise be unhandled in a derived promise.
  result.then = (onValue, onError) => runAbandonable(() => then(onValue, onError));
  return result;
}

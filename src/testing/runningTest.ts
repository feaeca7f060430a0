/** Follows the test of Vitest or `node:test` that owns an ensemble: fails it for its watchers' errors, and reports on it if it fails. */

import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { errorMessage } from '../core/base/errors.ts';
import type { Address } from '../core/ports/network.ts';
import { filmCommand } from '../platform/node/filmCommand.ts';
import { addErrorOwner } from '../platform/node/listenerErrors.ts';
import type { EnsembleFilm } from './ensembleFilm.ts';
import { prepareFilmFile } from './filmFiles.ts';
import { type AssertionFailure, describeAssertion } from './shared/assertionText.ts';

/** The context that Vitest or `node:test` gives a test. */
export interface RunningTest {
  /** Provided by Vitest. */
  readonly task?: {
    readonly id?: string;
    readonly name: string;
    readonly result?: { readonly errors?: readonly AssertionFailure[] } | undefined;
  };
  readonly onTestFailed?: (listener: () => Promise<void>) => void;
  readonly onTestFinished?: (listener: () => void) => void;
  /** Provided by `node:test`. */
  readonly name?: string;
  readonly fullName?: string;
  readonly filePath?: string | undefined;
  readonly passed?: boolean;
  readonly error?: { readonly message: string } | null;
  readonly signal?: { addEventListener(type: 'abort', listener: () => void): void };
  readonly after?: (listener: () => Promise<void> | undefined) => void;
}

interface Owned {
  readonly film: EnsembleFilm;
  hasAddress(address: Address): boolean;
}

const HASH_LENGTH = 8;
/** The recordings that this process has saved for each test: one for each attempt and ensemble. */
const savedCounts = new Map<string, number>();

/** `current` is null until the ensemble exists. Returns a function that says whether the test has failed by now. */
export function followTest(test: RunningTest, current: () => Owned | null): () => boolean {
  if (test.onTestFailed !== undefined) return followVitest(test, current);
  if (test.after !== undefined) return followNodeTest(test, current);
  throw new Error(
    '`test` must be the test context of Vitest or node:test. With another runner, call ensemble.saveFilm(file) when the test fails',
  );
}

const owns = (ensemble: Owned | null, addresses: readonly Address[]): boolean =>
  addresses.some((address) => ensemble?.hasAddress(address));

/** Vitest charges an uncaught error to no test, so the test's last hook throws it instead. */
function followVitest(test: RunningTest, current: () => Owned | null): () => boolean {
  const listErrors = (): readonly AssertionFailure[] => test.task?.result?.errors ?? [];
  // Vitest keeps the errors of earlier attempts.
  const earlierCount = listErrors().length;
  test.onTestFailed?.(() => {
    const errors = listErrors().map(describeAssertion);
    return save(test, current(), errors.slice(Math.min(earlierCount, errors.length - 1)));
  });
  const caught: unknown[] = [];
  if (test.onTestFinished !== undefined) {
    const removeOwner = addErrorOwner(
      (error, addresses) => owns(current(), addresses) && caught.push(error) > 0,
    );
    test.onTestFinished(() => {
      removeOwner();
      if (caught.length > 0) throw caught[0];
    });
  }
  return () => caught.length > 0 || listErrors().length > earlierCount;
}

/**
 * `node:test` charges an uncaught error to the test or hook that made the client, and ends that at once. So the error stays
 * uncaught, or a test that waits for its watcher would hang. If a hook has made the client, the test's own hook throws it too.
 */
function followNodeTest(test: RunningTest, current: () => Owned | null): () => boolean {
  const caught: unknown[] = [];
  const removeOwner = addErrorOwner((error, addresses) => {
    if (owns(current(), addresses)) caught.push(error);
    return false;
  });
  let saving: Promise<void> | undefined;
  const finish = (): Promise<void> | undefined => {
    removeOwner();
    if (test.passed === true) return undefined;
    // The runner wraps an error, and for a hook its own message names only the hook.
    const { error } = test;
    const cause = error && 'cause' in error && error.cause instanceof Error ? error.cause : error;
    const errors = [...caught.slice(0, 1), ...(cause ? [cause] : [])].map((each) =>
      each instanceof Error ? describeAssertion(each) : errorMessage(each),
    );
    return (saving ??= save(test, current(), [...new Set(errors)]));
  };
  // If one of these hooks throws, the runner fails the test and runs them again.
  test.after?.(() => {
    if (test.passed === true && caught.length > 0) throw caught[0];
    return finish();
  });
  // It skips the hooks after one that throws, but still aborts the signal.
  test.signal?.addEventListener('abort', () => void finish());
  return () => caught.length > 0 || Boolean(test.error);
}

async function save(
  test: RunningTest,
  ensemble: Owned | null,
  errors: readonly string[],
): Promise<void> {
  if (ensemble === null) return;
  const { film } = ensemble;
  const title = test.task?.name ?? test.name ?? 'a failed test';
  const file = await prepareFilmFile(title, nextSuffix(test));
  for (const error of errors.length === 0 ? ['the test failed'] : errors) film.fail(error);
  const report = film.report();
  const textFile = file.replace(/\.film\.gz$/, '.txt');
  await Promise.all([film.save(file, title, report), writeFile(textFile, `${report.fullText}\n`)]);
  process.stderr.write(
    `${report.text}\nAll steps: ${textFile}\nTo replay the ensemble's events: ${filmCommand(file)}\n`,
  );
}

/** Tells apart the tests with one title, also in other processes. It is the same in the next run, which replaces the files. */
function nextSuffix({ task, filePath, fullName }: RunningTest): string {
  const id = JSON.stringify([task?.id, filePath, fullName]);
  const hash = createHash('sha256').update(id).digest('hex').slice(0, HASH_LENGTH);
  const count = (savedCounts.get(hash) ?? 0) + 1;
  savedCounts.set(hash, count);
  return count === 1 ? `-${hash}` : `-${hash}-${count}`;
}

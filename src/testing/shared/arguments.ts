/** Checks of the arguments that a test can get wrong. Test runners do not check types. */

import { checkOneOf, checkOptionNames, wrongArgument } from '../../client/optionChecks.ts';
import { isTopic } from '../../events/recording/index.ts';

export function checkTopics(topics: unknown): void {
  if (Array.isArray(topics) && topics.every(isTopic)) return;
  throw wrongArgument('topics', "a list such as ['packet', 'txn']", topics);
}

/** Returns whether a fault on a link applies only from the first server to the second. */
export function readOneWay(options: { readonly oneWay?: boolean | undefined }): boolean {
  checkOptionNames('a fault', options, ['oneWay']);
  const { oneWay = false } = options;
  checkOneOf('oneWay', [true, false], oneWay);
  return oneWay;
}

/** The error type for invalid runs, and the messages that several modules share. */

import { abridge } from '../../core/base/userText.ts';

/** An error in a run's text. The message is user-facing. */
export class RunTextError extends Error {
  override readonly name = 'RunTextError';

  constructor(message: string) {
    super(abridge(message));
  }
}

export const unknownClientMessage = (name: string): string => `there is no client "${name}" yet.`;

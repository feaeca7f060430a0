/** The share link of the Code page: an exercise, code and a seed, compressed into the fragment. */

import { tryParseJson } from '../../../../core/base/json.ts';
import * as codec from '../../../../core/wire/fieldCodec.ts';
import {
  compressForLink,
  decompressFromLink,
  InvalidRunLinkError,
} from '../../../lab/packedText.ts';
import { MAX_CODE_LENGTH } from './sandbox/limits.ts';

export interface SharedCode {
  readonly exerciseId: string;
  readonly code: string;
  readonly seed: number;
}

const FORMAT = 1;
/** JSON needs up to six characters for each character of the code, as in `\u0001`. */
const MAX_JSON_LENGTH = 6 * MAX_CODE_LENGTH + 1_000;
const TOO_LONG = `The code in this link is longer than ${MAX_CODE_LENGTH.toLocaleString('en')} characters.`;

const SHARED = codec.shape<SharedCode>({
  exerciseId: codec.matching(/^[\w-]{1,64}$/),
  code: codec.anyText,
  seed: codec.where(codec.nonNegative, 'a 32-bit seed', (seed) => seed < 2 ** 32),
});

export const formatShareFragment = async (shared: SharedCode): Promise<string> =>
  `#code=${await compressForLink(JSON.stringify({ format: FORMAT, ...shared }))}`;

/** @throws InvalidRunLinkError with a message for the user */
export async function readSharedCode(encoded: string): Promise<SharedCode> {
  if (encoded.length > MAX_JSON_LENGTH) throw new InvalidRunLinkError(TOO_LONG);
  const limit = { maxLength: MAX_JSON_LENGTH, message: TOO_LONG };
  const json = tryParseJson(await decompressFromLink(encoded, limit));
  if (codec.isObject(json) && typeof json['format'] === 'number' && json['format'] > FORMAT) {
    throw new InvalidRunLinkError('This link was made by a newer version of Tabkeeper.');
  }
  const shared = codec.readOrNull(SHARED, json);
  if (shared === null) throw new InvalidRunLinkError('This link does not contain code.');
  if (shared.code.length > MAX_CODE_LENGTH) throw new InvalidRunLinkError(TOO_LONG);
  // Normalize line endings as the editor does, so that the editor shows exactly the lines that run.
  return { ...shared, code: shared.code.replaceAll(/\r\n?/g, '\n') };
}

/** Parses a visitor's code with the editor's parser, which tolerates errors. */

import { typescriptLanguage } from '@codemirror/lang-javascript';

export type SyntaxNode = ReturnType<typeof parseCode>['topNode'];

export const parseCode = (code: string): ReturnType<typeof typescriptLanguage.parser.parse> =>
  typescriptLanguage.parser.parse(code);

export interface Edit {
  readonly from: number;
  readonly to: number;
  readonly text: string;
}

/** The edits must not overlap. Those at the same position keep their order. */
export function applyEdits(code: string, edits: readonly Edit[]): string {
  let result = '';
  let done = 0;
  for (const { from, to, text } of edits.toSorted((one, other) => one.from - other.from)) {
    result += code.slice(done, from) + text;
    done = to;
  }
  return result + code.slice(done);
}

/** Makes every loop in a visitor's code report its iterations, without changing any line number. */

import { applyEdits, type Edit, parseCode } from '../editor/syntaxTree.ts';

const LOOPS = new Set(['ForStatement', 'WhileStatement', 'DoStatement']);

/** Inserts a call of `__countLoop(line)` at the start of each loop's body. The sandbox defines that function. */
export function addLoopGuards(code: string): string {
  const edits: Edit[] = [];
  const insert = (at: number, text: string): void => void edits.push({ from: at, to: at, text });
  let errorCount = 0;
  const errorCounts: number[] = [];
  parseCode(code).iterate({
    enter: ({ name, type }) => {
      if (type.isError) errorCount++;
      if (LOOPS.has(name)) errorCounts.push(errorCount);
    },
    leave: ({ name, node }) => {
      if (!LOOPS.has(name)) return;
      const isParsed = errorCounts.pop() === errorCount;
      const body = name === 'DoStatement' ? node.getChild('Statement') : node.lastChild;
      if (body === null) return;
      const guard = `__countLoop(${code.slice(0, node.from).split('\n').length});`;
      if (body.name === 'Block') insert(body.from + 1, guard);
      // A body without braces needs them for the guard. Skip a loop with a syntax error: the parser has only guessed
      // where its body ends, so braces could change the code's meaning.
      else if (isParsed) {
        insert(body.from, `{${guard}`);
        insert(body.to, '}');
      }
    },
  });
  return applyEdits(code, edits);
}

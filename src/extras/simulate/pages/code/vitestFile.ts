/** Writes a Vitest file that runs the same search as the page, and so fails in the same way. */

import type { Exercise } from '../../exercises/exercises.ts';
import type { SimulateOptions } from '../../results.ts';
import { applyEdits, type Edit, parseCode } from './editor/syntaxTree.ts';

const TIMEOUT_MS = 300_000;

/** Separates a module's imports from the rest, which becomes the body of a function that returns its default export. */
function splitModule(code: string): { imports: string[]; body: string } {
  const imports: string[] = [];
  const edits: Edit[] = [];
  let returned = 'defaultExport';
  const slice = ({ from, to }: { from: number; to: number }): string => code.slice(from, to);
  for (let node = parseCode(code).topNode.firstChild; node !== null; node = node.nextSibling) {
    const { from, to } = node;
    if (node.name === 'ImportDeclaration') {
      imports.push(slice(node));
      edits.push({ from, to, text: '' });
    }
    if (node.name !== 'ExportDeclaration') continue;
    const keyword = node.getChild('default');
    const exported = (keyword ?? node.firstChild)?.nextSibling ?? node;
    const name = exported.getChild('VariableDefinition');
    if (exported.name === 'ExportGroup') {
      returned = /([\w$]+)\s+as\s+default\b/.exec(slice(exported))?.[1] ?? returned;
      edits.push({ from, to, text: '' });
    } else if (keyword !== null && (name === null || !exported.name.endsWith('Declaration'))) {
      edits.push({ from, to: exported.from, text: 'const defaultExport = ' });
      if (!slice(node).endsWith(';')) edits.push({ from: to, to, text: ';' });
    } else {
      if (keyword !== null && name !== null) returned = slice(name);
      edits.push({ from, to: exported.from, text: '' });
    }
  }
  return { imports, body: `${applyEdits(code, edits).trim()}\nreturn ${returned};` };
}

/** Indents the code. Lines inside a multi-line string are not indented, because that would change the string. */
function indent(code: string): string {
  const tree = parseCode(code);
  return code.replaceAll(/^(?=.)/gm, (_, at: number) =>
    tree.resolveInner(at).name.endsWith('String') ? '' : '  ',
  );
}

export function formatVitestFile(
  { title, checker }: Pick<Exercise, 'title' | 'checker'>,
  code: string,
  options: SimulateOptions,
): string {
  const { imports, body } = splitModule(code);
  return `import { simulate } from 'tabkeeper/testing';
import { test } from 'vitest';
${imports.map((line) => `${line}\n`).join('')}
// Your code. It is loaded again for each run, so that no state carries over.
function loadCode() {
${indent(body)}
}

// Turns your code into a program that checks it.
const checkCode = ${checker.trim()};

test(${JSON.stringify(title)}, { timeout: ${TIMEOUT_MS} }, async () => {
  const options = ${JSON.stringify(options)};
  await simulate((context) => checkCode(loadCode())(context), options);
});
`;
}

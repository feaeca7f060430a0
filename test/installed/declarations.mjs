/** The installed package exports every type that the API pages name, and no untyped value. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import ts from 'typescript';
import { run } from '../../scripts/setup/programs.mjs';

/** The declaration files of the package's entries, for Node and for pages. */
function entryFiles(installed) {
  const { exports } = JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8'));
  return Object.values(exports)
    .flatMap((entry) => [entry.import?.types, entry.browser?.types])
    .filter((file) => file !== undefined)
    .map((file) => join(installed, file));
}

const isType = (statement) =>
  ts.isInterfaceDeclaration(statement) ||
  ts.isTypeAliasDeclaration(statement) ||
  ts.isClassDeclaration(statement);

export function checkDocumentedTypes(installed, apiPages) {
  const entries = entryFiles(installed);
  const program = ts.createProgram(entries, {
    module: ts.ModuleKind.NodeNext,
    types: [],
    noLib: true,
  });
  const checker = program.getTypeChecker();
  const exported = entries
    .map((file) => checker.getSymbolAtLocation(program.getSourceFile(file)))
    .flatMap((module) => checker.getExportsOfModule(module))
    .map(({ name }) => name);
  const declared = program
    .getSourceFiles()
    .filter(({ fileName }) => fileName.includes('/tabkeeper/dist/'))
    .flatMap(({ statements }) => statements.filter(isType))
    .map(({ name }) => name.text);
  const code = apiPages.flatMap((page) =>
    readFileSync(page, 'utf8').match(/```[\s\S]*?```|`[^`]*`/g),
  );
  const words = new Set(
    code
      .join('\n')
      .replaceAll(/\/\/ .*/g, '')
      .match(/\w+/g),
  );
  const documented = [...new Set(declared)].filter((name) => words.has(name));
  if (documented.length === 0) throw new Error(`found no type names in ${apiPages.join(', ')}`);
  const missing = documented.filter((name) => !exported.includes(name));
  if (missing.length > 0) throw new Error(`documented but not exported: ${missing.join(', ')}`);
}

/** Loads the file in another process, because Playwright can be loaded only once. */
function exportedValues(file) {
  const module = `await import(${JSON.stringify(pathToFileURL(file))})`;
  const code = `const module = ${module}; console.log(Object.keys(module.default ?? module).join())`;
  return run('node', ['--input-type=module', '-e', code], {}).trim().split(',');
}

export function checkExactExports(installed) {
  const { exports } = JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8'));
  const builds = Object.values(exports)
    .flatMap((entry) => [entry.import, entry.require, entry.browser])
    .filter((build) => build !== undefined);
  const program = ts.createProgram(
    builds.map(({ types }) => join(installed, types)),
    { module: ts.ModuleKind.NodeNext, types: [], noLib: true },
  );
  const checker = program.getTypeChecker();
  for (const build of builds) {
    const module = checker.getSymbolAtLocation(program.getSourceFile(join(installed, build.types)));
    const typed = checker
      .getTypeOfSymbol(module)
      .getProperties()
      .map(({ name }) => name);
    const actual = exportedValues(join(installed, build.default));
    const different = [...typed, ...actual].filter(
      (name) => typed.includes(name) !== actual.includes(name),
    );
    if (different.length > 0)
      throw new Error(`${build.default} and its types differ in: ${different.join(', ')}`);
  }
}

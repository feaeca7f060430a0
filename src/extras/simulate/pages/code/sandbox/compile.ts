/** Turns a visitor's module into the body of a function that takes `require` and `exports`. Every line keeps its number. */

import { transform } from 'sucrase';
import { errorMessage } from '../../../../../core/base/errors.ts';
import * as clientApi from '../../../../../client/api.ts';
import * as recipes from '../../../../../client/recipes/recipes.ts';
import type { Problem } from './messages.ts';

const MODULES = new Map<string, object>([
  ['tabkeeper/client', clientApi],
  ['tabkeeper/recipes', recipes],
]);

export function compile(code: string): string | Problem {
  try {
    return transform(code, {
      transforms: ['typescript', 'imports'],
      disableESTransforms: true,
      keepUnusedImports: true,
    }).code;
  } catch (error) {
    const [, detail = errorMessage(error), line] =
      /^(.*) \((\d+):\d+\)$/s.exec(errorMessage(error)) ?? [];
    return { title: 'Syntax error', detail, line: line === undefined ? null : Number(line) };
  }
}

/** The visitor's `require`. Calls `refuse` with a sentence if a module or one of its exports does not exist. */
export function importModule(name: string, refuse: (detail: string) => never): object {
  const module = MODULES.get(name);
  if (module === undefined) {
    refuse(
      `\`${name}\` is not available. Code on this page can import only from \`tabkeeper/client\` and \`tabkeeper/recipes\`.`,
    );
  }
  return new Proxy(
    { ...module, __esModule: true },
    {
      get: (exports, key): unknown =>
        // `then` must not be refused, because `await import()` reads it to check whether the module is a promise.
        key in exports || key === 'then' || typeof key === 'symbol'
          ? Reflect.get(exports, key)
          : refuse(`\`${name}\` has no export named \`${key}\` on this page.`),
    },
  );
}

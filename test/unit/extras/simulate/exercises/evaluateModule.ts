/** Evaluates the source of an ES module that imports from the package. */

import { transform } from 'sucrase';
import * as api from '../../../../../src/client/api.ts';
import * as recipes from '../../../../../src/client/recipes/recipes.ts';

interface Environment {
  /** Stands in for `tabkeeper/client`. */
  readonly client?: object;
  readonly console?: object;
}

/** Resolves with the default export. The module may use `await` at its top level. */
export async function evaluateModule(
  source: string,
  environment: Environment = {},
): Promise<unknown> {
  const modules: Readonly<Record<string, object>> = {
    'tabkeeper/client': environment.client ?? api,
    'tabkeeper/recipes': recipes,
  };
  const { code } = transform(source, { transforms: ['imports'] });
  const exports: { default?: unknown } = {};
  const run = (0, eval)(
    `async (exports, require, console) => {${code}\n}\n//# sourceURL=visitor.js`,
  );
  await run(exports, (name: string) => modules[name], environment.console ?? console);
  return exports.default;
}

import {
  defineConfig,
  type EnvironmentOptions,
  type Plugin,
  type Rolldown,
  type UserConfig,
} from 'vite';
import packageJson from '../../package.json' with { type: 'json' };
import { noticesFile } from '../vite/notices.ts';
import { stripRuleSwitches } from '../vite/stripRuleSwitches.ts';

const { dependencies, peerDependencies } = packageJson;

/** The package's entry points for Node. */
const LIBRARY = {
  client: 'src/platform/node/client.ts',
  recipes: 'src/client/recipes/recipes.ts',
  testing: 'src/entries/testing.ts',
  playwright: 'src/testing/playwright/fixtures.ts',
};

const PROGRAM = 'src/entries/tabkeeper.ts';

const nodeBuild = (
  input: Readonly<Record<string, string>>,
  build: UserConfig['build'],
  output: Rolldown.OutputOptions = {},
): EnvironmentOptions => ({
  consumer: 'server',
  // Bundles everything except the packages that are installed along with this one.
  resolve: { noExternal: true, external: Object.keys({ ...dependencies, ...peerDependencies }) },
  build: {
    target: 'node26',
    emitAssets: true,
    ...build,
    rolldownOptions: {
      input,
      // Otherwise an entry also exports what other chunks need from it.
      preserveEntrySignatures: 'strict',
      // The type declarations have the documentation.
      // Vite would turn every top-level `const` and class into a `var`, which V8 cannot treat as a constant.
      output: {
        topLevelVar: false,
        sourcemapExcludeSources: true,
        comments: { jsdoc: false },
        ...output,
      },
      checks: { pluginTimings: false },
    },
  },
});

/** `tabkeeper mark` runs the simulator, so the program loads it from the library's bundle. */
const markFromLibrary: Plugin = {
  name: 'mark-from-library',
  enforce: 'pre',
  resolveId: (source) =>
    source === '../extras/lab/node/markCommand.ts' ? { id: './mark.js', external: true } : null,
};

/**
 * Two bundles in `dist/node`. The program runs real servers and has no rule switches. The library
 * keeps them for the simulator.
 */
const modules: UserConfig = {
  publicDir: false,
  plugins: [markFromLibrary, stripRuleSwitches(PROGRAM), noticesFile],
  // The package test reads the source maps. They are not shipped, since the code is not minified.
  build: { ssr: true, outDir: 'dist/node', sourcemap: 'hidden' },
  environments: {
    ssr: nodeBuild({ tabkeeper: PROGRAM }, { emptyOutDir: true }),
    library: nodeBuild(
      { ...LIBRARY, mark: 'src/extras/lab/node/markCommand.ts' },
      { emptyOutDir: false },
    ),
  },
  builder: {
    async buildApp(builder) {
      for (const environment of Object.values(builder.environments)) {
        if (environment.name !== 'client') await builder.build(environment);
      }
    },
  },
};

/** The library for tools that load only CommonJS, such as Jest: `vite build --mode commonjs`. */
const commonjs: UserConfig = {
  plugins: [noticesFile],
  publicDir: false,
  build: { ssr: true, outDir: 'dist/commonjs', emptyOutDir: true },
  environments: { ssr: nodeBuild(LIBRARY, {}, { format: 'cjs' }) },
};

export default defineConfig(({ mode }) => (mode === 'commonjs' ? commonjs : modules));

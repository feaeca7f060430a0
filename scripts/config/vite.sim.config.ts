import { defineConfig } from 'vite';

/** The simulator as a library for `npm run sim`. */
export default defineConfig({
  publicDir: false,
  build: {
    ssr: 'test/sim/index.ts',
    outDir: 'dist/sim',
    emptyOutDir: true,
    target: 'node26',
    sourcemap: true,
    // V8 can inline a module's `const`, but not the `var` that Vite would turn it into.
    rolldownOptions: { checks: { pluginTimings: false }, output: { topLevelVar: false } },
  },
});

/** Applies a mutant's text patches (`test/sim/mutants/mutants.ts`) to the source during a build or test run. */
import { resolve } from 'node:path';

const SOURCE_DIR = `${toPosix(resolve('src'))}/`;

/** All patches of a mutant. */
export function editsOf(mutant) {
  return [mutant, ...(mutant.also ?? [])];
}

/** A Vite plugin that patches each source file as it is loaded. */
export function mutation(mutant) {
  return {
    name: 'mutation',
    enforce: 'pre',
    transform: (code, id) => applyEdits(code, sourcePathOf(id), editsOf(mutant)),
  };
}

/** Returns null if no edit applies to `file`. Throws unless each edit matches exactly once. */
function applyEdits(code, file, edits) {
  const applicable = edits.filter((edit) => edit.file === file);
  if (applicable.length === 0) return null;
  return applicable.reduce((patched, { from, to }) => {
    const [before, after, ...more] = patched.split(from);
    if (after === undefined || more.length > 0) {
      throw new Error(
        `Cannot apply the mutant: src/${file} must contain this exactly once: ${from}`,
      );
    }
    return before + to + after;
  }, code);
}

/** The module's path relative to `src/`, or null if it is outside. */
function sourcePathOf(id) {
  const path = toPosix(id.split('?')[0]);
  return path.startsWith(SOURCE_DIR) ? path.slice(SOURCE_DIR.length) : null;
}

function toPosix(path) {
  return path.replaceAll('\\', '/');
}

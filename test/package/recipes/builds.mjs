/** Runs the ES module, CommonJS and browser builds of `tabkeeper/recipes` with a client of the ES module build. */

import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { connect } from 'tabkeeper/client';
import * as modules from 'tabkeeper/recipes';
import { Ensemble } from 'tabkeeper/testing';

const require = createRequire(import.meta.url);
const manifest = new URL('../node_modules/tabkeeper/package.json', import.meta.url);
const entry = require('tabkeeper/package.json').exports['./recipes'];
const commonjs = createRequire(manifest)(entry.require.default);
const browser = await import(new URL(entry.browser.default, manifest).href);

const ensemble = await Ensemble.start({ servers: 1 });
try {
  const zk = await connect(ensemble.connectString);
  await zk.create('/counter');
  for (const [index, recipes] of [modules, commonjs, browser].entries()) {
    assert.deepEqual(Object.keys(recipes).sort(), Object.keys(modules).sort());
    // The lock's parent is missing, so the recipe has to recognise NoNode.
    const count = await recipes.withLock(zk, `/lock-${index}`, () =>
      recipes.increment(zk, '/counter'),
    );
    assert.equal(count, index + 1);
  }
  await zk.close();
} finally {
  await ensemble.close();
}

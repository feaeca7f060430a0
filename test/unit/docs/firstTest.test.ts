/** The first Playwright test that a reader meets is the example that the suite `examples` runs against the packed package. */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const read = (file: string): string => readFileSync(file, 'utf8');

test.each(['README.md', 'docs/testing-with-tabkeeper.md'])(
  'the first example in %s is the whole of failover.spec.ts',
  (page) => {
    const [, example] = /^```ts\n(.*?)^```/ms.exec(read(page)) ?? [];
    expect(example).toBe(read('docs/examples/playwright/failover.spec.ts'));
  },
);

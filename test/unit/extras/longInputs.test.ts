/** Whatever reads a user's file, its error quotes only a short part of it, without control characters. */

import { expect, test } from 'vitest';
import { parseZooCfg } from '../../../src/core/config/zooCfg.ts';
import { errorMessage } from '../../../src/core/base/errors.ts';
import { parseRun } from '../../../src/extras/lab/runText.ts';
import { parseImport } from '../../../src/ui/panels/data/importing/importFormats.ts';

const importText = (text: string): unknown => parseImport(new TextEncoder().encode(text));

const READERS: Readonly<Record<string, (bad: string) => unknown>> = {
  'a command of a run': (bad) => parseRun(`tabkeeper run 1\nensemble 3\n@0 crash ${bad}`),
  'the setup of a run': (bad) => parseRun(`tabkeeper run 1\nensemble "${bad}"`),
  'a zoo.cfg': (bad) => parseZooCfg(`dataDir=/data\ntickTime=${bad}`),
  'a line of zkui': (bad) => importText(`/a=b=c\n${bad}`),
  'a path of an export': (bad) =>
    importText(JSON.stringify({ format: 'tabkeeper-subtree-1', nodes: [{ path: bad }] })),
};

test.each(Object.entries(READERS))('%s', async (_, read) => {
  for (const bad of [`\u202e${'x'.repeat(200_000)}`, `\u202e${'x y'.repeat(70_000)}`]) {
    const message = await (async () => read(bad))().then(() => '', errorMessage);
    expect(message).toContain(String.raw`\u202e`);
    expect(message.length).toBeLessThan(500);
  }
});

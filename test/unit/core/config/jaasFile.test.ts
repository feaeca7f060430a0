/** Random JAAS files. `test/unit/cli/authSettings.test.ts` has the examples. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ConfigError } from '../../../../src/core/config/configError.ts';
import { parseJaasFile } from '../../../../src/core/config/jaasFile.ts';
import { sampleSize, TEST_SEED } from '../../seed.ts';

const MODULE = 'org.apache.zookeeper.server.auth.DigestLoginModule';
const RUNS = { seed: TEST_SEED, numRuns: sampleSize(500, 50_000) };

const parse = (text: string) =>
  parseJaasFile({ name: 'jaas.conf', text, properties: new Map() }, ['Server']);
const quote = (text: string): string =>
  `"${text.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r')}"`;

test('any quoted name and password is read back, whatever separates the tokens', async () => {
  const text = fc
    .oneof(
      fc.string({ unit: fc.constantFrom('é', '“', '\u2028', '\ufeff', '🔑', '\\') }),
      fc.string({ unit: 'binary-ascii' }),
    )
    .filter((each) => !each.includes('${'));
  const gap = fc.constantFrom(' ', '\t', '\r\n', '\r', ' /* "; */ ', ' // }\n');
  await fc.assert(
    fc.property(text, text, gap, (name, password, between) => {
      const tokens = [
        'Server',
        '{',
        MODULE,
        'required',
        quote(`user_${name}`),
        '=',
        quote(password),
        ';',
        '}',
        ';',
      ];
      expect(parse(tokens.join(between))).toEqual({ Server: { [`user_${name}`]: password } });
    }),
    RUNS,
  );
});

test('after random edits, a file is read, or refused with a line number and without its password', async () => {
  const original = `Server {\n${MODULE} required\nuser_a="hunter2"\nuser_b='hunter2';\n};`;
  const piece = fc.oneof(
    fc.constantFrom('"', "'", '\\', '/*', '//', '${', '{', '}', ';', '=', '\n'),
    fc.string({ unit: 'binary-ascii', maxLength: 2 }),
  );
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.nat(original.length), fc.nat(3), piece), { maxLength: 4 }),
      (edits) => {
        const text = edits.reduce(
          (all, [at, count, added]) => all.slice(0, at) + added + all.slice(at + count),
          original,
        );
        try {
          parse(text);
        } catch (error) {
          expect(error).toBeInstanceOf(ConfigError);
          expect(String(error)).toMatch(/jaas\.conf, line [1-9]\d*: (?!.*hunter2)/s);
        }
      },
    ),
    RUNS,
  );
});

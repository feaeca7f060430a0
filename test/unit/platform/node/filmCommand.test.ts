import { expect, test } from 'vitest';
import { filmCommand } from '../../../../src/platform/node/filmCommand.ts';

test.each([
  ['linux', 'films/a-test.film.gz', 'films/a-test.film.gz'],
  ['linux', '/My Projects/$app (2)/a.film.gz', "'/My Projects/$app (2)/a.film.gz'"],
  ['darwin', "/team's/a.film.gz", "'/team'\\''s/a.film.gz'"],
  ['win32', 'C:\\films\\a.film.gz', 'C:\\films\\a.film.gz'],
  ['win32', 'C:\\My Projects\\a.film.gz', '"C:\\My Projects\\a.film.gz"'],
])('on %s, the path %s stays one argument', (platform, path, argument) => {
  expect(filmCommand(path, platform)).toBe(`npx --no-install tabkeeper show ${argument}`);
});

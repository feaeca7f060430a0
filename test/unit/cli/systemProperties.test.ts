/** `-D` options in `SERVER_JVMFLAGS` and `JVMFLAGS`. */

import { expect, test } from 'vitest';
import { readSystemProperties } from '../../../src/cli/systemProperties.ts';

const read = (JVMFLAGS: string): object => Object.fromEntries(readSystemProperties({ JVMFLAGS }));

test('JVMFLAGS overrides SERVER_JVMFLAGS, and a variable named after the property overrides both', () => {
  const settings = readSystemProperties({
    zookeeper_c: '3',
    JVMFLAGS: '-Dzookeeper.b=0 -Dzookeeper.b=2 -Dzookeeper.c=2',
    SERVER_JVMFLAGS: '-Dzookeeper.a=1 -Dzookeeper.b=1 -Dzookeeper.c=1',
  });
  expect(Object.fromEntries(settings)).toEqual({ a: '1', b: '2', c: '3' });
});

test('the settings without a zookeeper. prefix count, and other JVM options do not', () => {
  const flags = `-Xmx1g -Dlog4j2.formatMsgNoLookups=true --add-opens java.base/java.lang=ALL-UNNAMED
    -Djute.maxbuffer=9 -Dreadonlymode.enabled=true -Dznode.container.maxPerMinute=5
    -Djava.security.auth.login.config=/conf/jaas.conf -XX:OnOutOfMemoryError='kill -9 %p'`;
  expect(read(flags)).toEqual({
    'jute.maxbuffer': '9',
    'readonlymode.enabled': 'true',
    'znode.container.maxPerMinute': '5',
    'java.security.auth.login.config': '/conf/jaas.conf',
  });
});

test.each([
  '-Dzookeeper.a=* -Dzookeeper.b=x=',
  '"-Dzookeeper.a=* -Dzookeeper.b=x="',
  `'-Dzookeeper.a=*' "-Dzookeeper.b=x="`,
  `-Dzookeeper.a="*" -Dzookeeper.b='x='`,
  '\t-Dzookeeper.a=* \\\r\n  -Dzookeeper.b=x=\r\n',
])('quotes and line breaks from a Compose file are removed: %j', (flags) => {
  expect(read(flags)).toEqual({ a: '*', b: 'x=' });
});

test('a quoted value keeps its spaces, and a quote inside a value is literal', () => {
  expect(read(`-Dzookeeper.a="ruok, mntr" -Dzookeeper.b=it's -Dzookeeper.c=o'k`)).toEqual({
    a: 'ruok, mntr',
    b: "it's",
    c: "o'k",
  });
});

test.each(['-Dzookeeper.password=top secret', '-Xmx1g @secret', '-Xmx1g –Dzookeeper.a=secret'])(
  'a word that is not an option is reported by its position only: %s',
  (flags) => {
    expect(() => read(flags)).toThrow(/^word 2 of JVMFLAGS is not a JVM option(?!.*secret)/);
  },
);

/**
 * The servers that `--kinds` can name: `tabkeeper`, `apache`, or the folder of another built checkout of Tabkeeper.
 * `apache` is ZooKeeper 3.10.0, or the version that `APACHE_VERSION` names, as in `test/interop`.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { basename, delimiter, join, resolve } from 'node:path';
import { downloadJars, jarFolder, zooKeeperPom } from '../setup/mavenJars.mjs';

const TABKEEPER_SCRIPT = 'dist/node/tabkeeper.js';
const DEBIAN_JARS = ['zookeeper', 'slf4j-log4j12', 'log4j-1.2'].map(
  (name) => `/usr/share/java/${name}.jar`,
);
/** Both log4j and Logback understand it. */
const LOG_PATTERN = '%d{ISO8601} %-5p [%t:%C{1}@%L] %m%n';

const fromMaven = (version) => ({
  classPath: [join(jarFolder(zooKeeperPom(version)), '*')],
  prepare: () => downloadJars(zooKeeperPom(version)),
  configureLogger: configureLogback,
});

/** `prepare` returns why the version cannot run, or undefined. */
const APACHE_VERSIONS = {
  '3.10.0': fromMaven('3.10.0'),
  '3.9.6': fromMaven('3.9.6'),
  '3.8.0': {
    classPath: DEBIAN_JARS,
    prepare: () =>
      DEBIAN_JARS.every(existsSync) ? undefined : 'it needs the Debian package zookeeper.',
    configureLogger: configureLog4j,
  },
};

/**
 * Parses a comma-separated list. Each kind has a `name` for tables, a `runtime` (`node` or `java`), and a function
 * `command(folder, flags)` that returns its command line without the path of zoo.cfg. Throws for an unknown kind,
 * and leaves out Apache ZooKeeper, with a message, if this machine cannot run it.
 */
export function parseKinds(list) {
  return list.split(',').flatMap((word) => {
    if (word === 'apache') return apache(process.env.APACHE_VERSION ?? '3.10.0') ?? [];
    return word === 'tabkeeper' ? tabkeeper(word, '.') : tabkeeper(basename(word), word);
  });
}

function tabkeeper(name, checkout) {
  const script = resolve(checkout, TABKEEPER_SCRIPT);
  if (!existsSync(script)) {
    throw new Error(
      `--kinds takes tabkeeper, apache or the folder of a built checkout, but there is no ${script}`,
    );
  }
  const command = (_folder, flags = []) => [process.execPath, ...flags, script, 'server'];
  return { name, runtime: 'node', command };
}

function apache(version) {
  if (!Object.hasOwn(APACHE_VERSIONS, version)) {
    const known = Object.keys(APACHE_VERSIONS).join(' or ');
    throw new Error(`APACHE_VERSION must be ${known}, not "${version}"`);
  }
  const { classPath, prepare, configureLogger } = APACHE_VERSIONS[version];
  const problem = hasJava() ? prepare() : 'it needs Java.';
  if (problem !== undefined) {
    console.log(`Skipping Apache ZooKeeper ${version}: ${problem}`);
    return null;
  }
  const command = (folder, flags = ['-Xms512m', '-Xmx512m']) => [
    'java',
    ...flags,
    '-XX:+UseSerialGC',
    '-Djava.net.preferIPv4Stack=true',
    configureLogger(folder),
    '-Dzookeeper.jmx.log4j.disable=true',
    ...['-cp', classPath.join(delimiter)],
    'org.apache.zookeeper.server.quorum.QuorumPeerMain',
  ];
  return { name: `apache ${version}`, runtime: 'java', command };
}

const hasJava = () =>
  (process.env.PATH ?? '').split(delimiter).some((folder) => existsSync(join(folder, 'java')));

function configureLog4j(folder) {
  const file = join(folder, 'log4j.properties');
  writeFileSync(
    file,
    `log4j.rootLogger=INFO, OUT
log4j.appender.OUT=org.apache.log4j.ConsoleAppender
log4j.appender.OUT.layout=org.apache.log4j.PatternLayout
log4j.appender.OUT.layout.ConversionPattern=${LOG_PATTERN}
`,
  );
  return `-Dlog4j.configuration=file:${file}`;
}

function configureLogback(folder) {
  const file = join(folder, 'logback.xml');
  writeFileSync(
    file,
    `<configuration>
  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>${LOG_PATTERN}</pattern></encoder>
  </appender>
  <root level="INFO"><appender-ref ref="OUT" /></root>
</configuration>
`,
  );
  return `-Dlogback.configurationFile=${file}`;
}

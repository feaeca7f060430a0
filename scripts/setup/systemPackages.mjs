/** The Debian packages that the slow suites need, each with a file that shows it is installed. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { downloadJars, KAFKA_POM, SOLR_POM, zooKeeperPom } from './mavenJars.mjs';

const ZOOKEEPER = {
  'default-jre-headless': '/usr/bin/java',
  maven: '/usr/bin/mvn',
  zookeeper: '/usr/share/zookeeper/bin/zkCli.sh',
  'libzookeeper-java': '/usr/share/java/zookeeper.jar',
  'libslf4j-java': '/usr/share/java/slf4j-log4j12.jar',
  'liblog4j1.2-java': '/usr/share/java/log4j-1.2.jar',
  'zookeeper-bin': '/usr/lib/zookeeper/bin/cli_mt',
  'python3-kazoo': '/usr/lib/python3/dist-packages/kazoo/__init__.py',
  'python3-pure-sasl': '/usr/lib/python3/dist-packages/puresasl/__init__.py',
  'python3-pip': '/usr/lib/python3/dist-packages/pip',
  'util-linux': '/usr/bin/setpriv',
};

/** For the examples in test/package/recipes. */
const LANGUAGES = {
  'default-jdk-headless': '/usr/bin/javac',
  'libzookeeper-java': ZOOKEEPER['libzookeeper-java'],
  junit4: '/usr/share/java/junit4.jar',
  'libhamcrest-java': '/usr/share/java/hamcrest-core.jar',
  'python3-kazoo': ZOOKEEPER['python3-kazoo'],
  'python3-pytest': '/usr/lib/python3/dist-packages/pytest/__init__.py',
  gcc: '/usr/bin/cc',
  'libc6-dev': '/usr/include/stdio.h',
  'libzookeeper-mt-dev': '/usr/include/zookeeper/zookeeper.h',
};

const NETWORKS = {
  iproute2: '/usr/sbin/ip',
  nftables: '/usr/sbin/nft',
  procps: '/usr/sbin/sysctl',
  coturn: '/usr/bin/turnserver',
  nginx: '/usr/sbin/nginx',
};

/** Browser tests skip themselves without these. Maven downloads Curator. */
const BROWSER_TESTS = {
  maven: ZOOKEEPER.maven,
  'firefox-esr': '/usr/bin/firefox-esr',
  'webkit2gtk-driver': '/usr/bin/WebKitWebDriver',
  xvfb: '/usr/bin/Xvfb',
};

/** For test/unit/inspect/packagings.slow.test.ts. bsdtar is the tar of macOS. */
const ARCHIVERS = { 'libarchive-tools': '/usr/bin/bsdtar', tar: '/usr/bin/tar' };

const HEADLESS_SHELL = { 'chromium-headless-shell': '/usr/lib/chromium/chromium-headless-shell' };

/**
 * Debian's headless shell in place of its Chromium, if that is installed. Playwright runs its own shell by default, so this is
 * what most users' tests get. It needs less CPU time, but cannot hide a tab or show a window.
 */
export function preferHeadlessShell(chromiumPath) {
  const shell = HEADLESS_SHELL['chromium-headless-shell'];
  return chromiumPath === '/usr/bin/chromium' && existsSync(shell) ? shell : chromiumPath;
}

/** `FIREFOX_PATH`, or else Debian's Firefox. */
export const findFirefox = () => process.env.FIREFOX_PATH ?? BROWSER_TESTS['firefox-esr'];

/** For test/browser/api/patroni.spec.ts. */
const PATRONI = {
  patroni: '/usr/bin/patroni',
  postgresql: '/usr/lib/postgresql/15/bin/initdb',
  'python3-kazoo': ZOOKEEPER['python3-kazoo'],
  'util-linux': ZOOKEEPER['util-linux'],
};

const JAVA_APPLICATIONS = {
  'default-jdk-headless': LANGUAGES['default-jdk-headless'],
  maven: ZOOKEEPER.maven,
  'util-linux': ZOOKEEPER['util-linux'],
};

const ALL_KAZOO_TESTS = { 'python3-objgraph': '/usr/lib/python3/dist-packages/objgraph.py' };

export const PACKAGE_SETS = [
  ZOOKEEPER,
  LANGUAGES,
  NETWORKS,
  BROWSER_TESTS,
  ARCHIVERS,
  HEADLESS_SHELL,
];
export const RELEASE_PACKAGE_SETS = [PATRONI, ALL_KAZOO_TESTS];

export const missingFrom = (packages) =>
  Object.keys(packages).filter((name) => !existsSync(packages[name]));

function packageProblem(packages) {
  const missing = missingFrom(packages);
  if (missing.length === 0) return undefined;
  const flag = RELEASE_PACKAGE_SETS.includes(packages) ? ' --release' : '';
  return `this suite needs the Debian packages ${missing.join(', ')}. To install them, run node scripts/setup/installSystemPackages.mjs${flag}.`;
}

function namespaceProblem() {
  const name = `tk${process.pid}-probe`;
  const { status, stderr, error } = spawnSync('ip', ['netns', 'add', name], { encoding: 'utf8' });
  if (status !== 0) {
    return `this suite needs root to create network namespaces (ip netns add: ${error?.message ?? stderr.trim()}).`;
  }
  spawnSync('ip', ['netns', 'delete', name]);
  return undefined;
}

/** Each returns why a suite cannot run on this machine, or undefined if it can. */
export const REQUIREMENTS = {
  zookeeper: () =>
    packageProblem(ZOOKEEPER) ??
    downloadJars(zooKeeperPom('3.10.0')) ??
    downloadJars(zooKeeperPom('3.9.6')),
  kafka: () => packageProblem(JAVA_APPLICATIONS) ?? downloadJars(KAFKA_POM),
  solr: () => packageProblem(JAVA_APPLICATIONS) ?? downloadJars(SOLR_POM),
  languages: () => packageProblem(LANGUAGES),
  firefox: () => packageProblem({ 'firefox-esr': findFirefox() }),
  patroni: () => packageProblem(PATRONI),
  namespaces: () => packageProblem(NETWORKS) ?? namespaceProblem(),
};

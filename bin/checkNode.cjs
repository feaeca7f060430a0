/**
 * Exits with a clear message if this Node is older than `engines` in package.json allows. It runs before any other code, so
 * it uses only syntax that old versions of Node can parse.
 */
const oldestMajor = Number(require('../package.json').engines.node.replace('>=', ''));

if (parseInt(process.versions.node, 10) < oldestMajor) {
  console.error(
    `Tabkeeper needs Node ${oldestMajor} or later, but this is Node ${process.versions.node}. Install a newer one from https://nodejs.org.`,
  );
  process.exit(1);
}

/** Looks up the browsers of `browsers.json` in MDN's compatibility data. */
import { createRequire } from 'node:module';
import semver from 'semver';

const require = createRequire(import.meta.url);
export const compatData = require('@mdn/browser-compat-data');
export const browsers = require('./browsers.json');

/** What an audience's phone loads. Chunks are named after the pages that load them (scripts/vite/pageChunks.ts). */
export const AUDIENCE_CHUNKS =
  /(^|[/\\])([^/\\]*audience|(common|index|rolldown-runtime|PhoneDemo|colours|participant|queue)-)[^/\\]*\.(js|css)$/;

export const isSupported = ({ __compat: { support } }, versions) =>
  Object.entries(versions).every(([browser, version]) =>
    [support[browser]].flat().some((entry) => {
      const added = semver.coerce(entry.version_added);
      const removed = semver.coerce(entry.version_removed);
      const oldest = semver.coerce(version);
      if (added === null || entry.flags || entry.prefix || entry.alternative_name) return false;
      return semver.lte(added, oldest) && (removed === null || semver.gt(removed, oldest));
    }),
  );

/**
 * Finds the page's room server. A static site has none of its own, but `tabkeeper.json` beside the page may name one,
 * as `{ "roomServer": "https://rooms.example.org/" }`.
 */

import { errorMessage } from '../../core/base/errors.ts';
import { isObject } from '../../core/wire/fieldCodec.ts';
import { tryParseJson } from '../../core/base/json.ts';
import { toFolderUrl } from '../../room/membership/invites/folderUrl.ts';
import { deriveSignallingUrl } from './net/signallingUrl.ts';

let settingsProblem: string | null = null;

/** A message about the mistake that {@link findRoomServer} found in `tabkeeper.json`, or null. */
export const getSettingsProblem = (): string | null => settingsProblem;

/** The signalling URL, or null if there is no room server. */
export const findRoomServer = async (): Promise<string | null> =>
  import.meta.env.MODE === 'site'
    ? roomServerElsewhere(location.href)
    : deriveSignallingUrl(location);

/** Returns null if none is configured, or the file is invalid. */
async function roomServerElsewhere(pageUrl: string): Promise<string | null> {
  try {
    const response = await fetch(new URL('tabkeeper.json', pageUrl));
    if (response.status >= 500) throw new Error(`the host answers with HTTP ${response.status}`);
    // Some hosts answer with the front page if a file is missing.
    const isMissing =
      !response.ok || response.headers.get('Content-Type')?.startsWith('text/html') === true;
    return isMissing ? null : readSettings(await response.text());
  } catch (error) {
    settingsProblem = `This site’s tabkeeper.json cannot be used: ${errorMessage(error)}.`;
    return null;
  }
}

/** @throws Error that describes the mistake */
function readSettings(text: string): string | null {
  const settings = tryParseJson(text);
  if (!isObject(settings)) throw new Error('it is not a valid JSON object in UTF-8');
  const { roomServer: address = null } = settings;
  const [firstKey] = Object.keys(settings);
  if (firstKey !== undefined && !('roomServer' in settings)) {
    throw new Error(`it has "${firstKey}" instead of "roomServer"`);
  }
  if (address === null) return null;
  const href = typeof address === 'string' ? toFolderUrl(address) : null;
  if (href !== null) return deriveSignallingUrl({ href });
  throw new Error('"roomServer" must be null or an address such as "https://rooms.example.org/"');
}

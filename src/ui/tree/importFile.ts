/** Parses all files that can be imported: exports of Tabkeeper, ZooNavigator and zkui. */

import { fileText } from '../util/fileText.ts';
import { parseSubtree, type Subtree } from './subtreeFile.ts';
import { isZkui, parseZkui } from './zkuiFile.ts';
import { parseZooNavigator } from './zooNavigatorFile.ts';

const ACCEPTED =
  'Import takes what Tabkeeper or ZooNavigator has exported (JSON, also packed with gzip), and zkui’s lines of /path=name=value.';

/** @throws Error for people if the file is of another kind */
export async function parseImport(bytes: Uint8Array): Promise<Subtree> {
  const text = await fileText(bytes);
  const [first = ''] = text.trimStart();
  if (first === '{') return parseSubtree(text);
  if (first === '[') return parseZooNavigator(text);
  if (isZkui(text)) return parseZkui(text);
  throw new Error(`This file is none of those. ${ACCEPTED}`);
}

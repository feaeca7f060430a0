/** A znode's stat as names and formatted values. */

import type { Stat } from '../../../core/wire/dataRecords.ts';
import { zxid, zxidToString } from '../../../core/wire/ids.ts';
import { dateAndTime } from './timeText.ts';

export const statFacts = (stat: Stat): readonly (readonly [name: string, value: string])[] => [
  ['version', String(stat.version)],
  ['cversion', String(stat.cversion)],
  ['aversion', String(stat.aversion)],
  ['czxid', zxidToString(stat.czxid)],
  ['mzxid', zxidToString(stat.mzxid)],
  ['pzxid', zxidToString(stat.pzxid)],
  ['ctime', dateAndTime(stat.ctime)],
  ['mtime', dateAndTime(stat.mtime)],
  ['ephemeralOwner', zxidToString(zxid(stat.ephemeralOwner))],
  ['dataLength', String(stat.dataLength)],
  ['numChildren', String(stat.numChildren)],
];

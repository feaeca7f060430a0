/** A right-to-left override in a path or in data must not reverse the text around it. */

import { expect, test } from 'vitest';
import { OPEN_ACL_UNSAFE } from '../../../src/core/wire/dataRecords.ts';
import { sessionId, sid, zxid } from '../../../src/core/wire/ids.ts';
import { toBytes } from '../../../src/core/wire/jute.ts';
import { encodeForwardedRequest } from '../../../src/core/wire/learnerPayloads.ts';
import { OpCode } from '../../../src/core/wire/opCodes.ts';
import { encodeUtf8 } from '../../../src/core/wire/utf8.ts';
import { narrate } from '../../../src/events/narration/sentences/narrator.ts';
import { requestText } from '../../../src/events/recording/codecs/requestFacts.ts';
import { changeText } from '../../../src/inspect/data/nodeChange.ts';
import { requestFields } from '../../../src/inspect/data/requestFields.ts';
import { findDifference } from '../../../src/testing/playwright/tabTrees.ts';
import { dataDiff } from '../../../src/ui/panels/history/dataDiff.ts';
import { previewText } from '../../../src/ui/views/znodes/contentViews.ts';

const TEXT = '/a\u202eb';
const DATA = encodeUtf8(TEXT);

const REQUEST = encodeForwardedRequest({
  sessionId: sessionId(1n),
  cxid: 1,
  type: OpCode.setData,
  payload: toBytes((writer) => {
    writer.string(TEXT);
    writer.buffer(DATA);
    writer.int(-1);
  }),
});

const ZNODE = {
  data: DATA,
  acl: OPEN_ACL_UNSAFE,
  ephemeralOwner: 0n,
  stat: {
    czxid: zxid(1n),
    mzxid: zxid(1n),
    pzxid: zxid(1n),
    ctime: 0,
    mtime: 0,
    version: 0,
    cversion: 0,
    aversion: 0,
    ephemeralOwner: sessionId(0n),
    dataLength: DATA.length,
    numChildren: 0,
  },
};

test.each<[string, () => unknown]>([
  ['the label of a message', () => requestText(REQUEST)],
  ['the fields of a message', () => requestFields(REQUEST)],
  [
    'the sentence of an event',
    () =>
      narrate({
        sid: sid(1),
        timeMs: 0,
        wallTimeMs: 0,
        sequence: 1,
        event: { topic: 'peer', type: 'warning', message: `${TEXT} is refused` },
      }),
  ],
  ['a change in History', () => changeText('/a', null, ZNODE)],
  ['a difference in History', () => dataDiff(null, DATA)],
  ['the preview in the tree', () => previewText(DATA)],
  [
    'the difference between two trees in a failed test',
    () =>
      findDifference(
        new Map([
          [1, { [TEXT]: {} }],
          [2, {}],
        ]),
      ),
  ],
])('it is escaped in %s', (_, print) => {
  const printed = JSON.stringify(print());
  expect(printed).toContain(String.raw`/a\\u202eb`);
  expect(printed).not.toContain('\u202e');
});

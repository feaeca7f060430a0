/** The timing settings of a zoo.cfg that is given along with the logs. */

import { expect, test } from 'vitest';
import { parseSupportFile } from '../../../../src/extras/diagnose/supportFiles.ts';

test.each([
  ['tickTime=500\ninitLimit=20\nsyncLimit=4\ndataDir=/d', [500, 20, 4]],
  ['tickTime = 500 \r\nsyncLimit: 2\r\n# syncLimit=9\r\nsyncLimit=4\r\n', [500, null, 4]],
  ['initLimit=10\nsyncLimit=5\n', [3_000, 10, 5]],
  ['dataDir=/d\nsyncLimit=${SYNC_LIMIT}\n', [null, null, null]],
  ['server.1=zk1:2888:3888\n', [null, null, null]],
])(
  'reads tickTime, initLimit and syncLimit from %j',
  (text, [tickTimeMs, initLimit, syncLimit]) => {
    expect(parseSupportFile(text)).toMatchObject({
      kind: 'configuration',
      tickTimeMs,
      initLimit,
      syncLimit,
    });
  },
);

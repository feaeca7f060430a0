/** The results of a `multiRead`, which only other client libraries send. */

import { expect, test } from 'vitest';
import { readStat } from '../../../src/core/wire/dataRecords.ts';
import { ErrorCode } from '../../../src/core/wire/errorCodes.ts';
import { sessionId, zxid } from '../../../src/core/wire/ids.ts';
import { JuteReader, JuteWriter } from '../../../src/core/wire/jute.ts';
import { writeMultiRequest, writeMultiResponse } from '../../../src/core/wire/multiRecords.ts';
import { OpCode } from '../../../src/core/wire/opCodes.ts';
import { ClientLog } from '../../../src/testing/shared/clientLog.ts';
import { ConnectionLog } from '../../../src/testing/shared/connectionLog.ts';
import { describeStep } from '../../../src/testing/shared/stepText.ts';

function encode(write: (writer: JuteWriter) => void): JuteReader {
  const writer = new JuteWriter();
  write(writer);
  return new JuteReader(writer.toBytes());
}

test('each read of a multiRead has its own result', () => {
  const log = new ClientLog(() => 0);
  log.keepsValues = true;
  const connection = new ConnectionLog(log, 1);
  connection.connected(null, sessionId(1n), false, { askedMs: 1, grantedMs: 1 });
  const request = encode((writer) =>
    writeMultiRequest(writer, [
      { type: OpCode.getData, path: '/missing', watch: false },
      { type: OpCode.getData, path: '/a', watch: false },
      { type: OpCode.getChildren, path: '/b', watch: false },
    ]),
  );
  const call = connection.request(1, OpCode.multiRead, request) ?? expect.unreachable();
  const stat = { ...readStat(new JuteReader(new Uint8Array(68))), version: 3 };
  const reply = encode((writer) =>
    writeMultiResponse(writer, [
      { type: OpCode.error, err: ErrorCode.NoNode },
      { type: OpCode.getData, data: Uint8Array.of(0xff), stat },
      { type: OpCode.getChildren, children: ['y', 'x'] },
    ]),
  );
  connection.reply({ xid: 1, zxid: zxid(1n), err: ErrorCode.Ok }, reply);
  connection.delivered(1, call);
  expect(describeStep(call, String)).toBe(
    'multi (getData /missing, getData /a, getChildren /b): /missing NoNode; /a version 3 = 1 byte; /b 2 children [y, x]',
  );
});

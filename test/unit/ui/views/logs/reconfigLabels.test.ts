import { expect, it } from 'vitest';
import { zxid } from '../../../../../src/core/wire/ids.ts';
import { OpCode } from '../../../../../src/core/wire/opCodes.ts';
import { TxnLabels } from '../../../../../src/events/model/writes/txnLabels.ts';
import { formatTxnLabel, nameAction } from '../../../../../src/events/narration/words/writeText.ts';
import { fitLabel } from '../../../../../src/ui/views/logs/logText.ts';

/** The voters, then the observers. */
const [START, REMOVED, PROMOTED] = ['123 45', '123 5', '1234 5'];

function parse(members: string) {
  const [voters, observers] = members.split(' ').map((sids) => Array.from(sids, Number));
  return { voters, observers };
}

/** The labels of one session's requests. Null is a refused one. */
function play(steps: readonly (string | null)[], isRoom = true) {
  const labels = new TxnLabels();
  const read = (event: object) => labels.read({ sid: 1, timeMs: 0, event } as never);
  if (isRoom) read({ type: 'seat', seat: null });
  let active = { version: 1n << 32n, ...parse(START) };
  const zxids = steps.map((members, index) => {
    const version = zxid((1n << 32n) + BigInt(index + 1));
    const txnType = members === null ? OpCode.error : OpCode.reconfig;
    read({ topic: 'txn', type: 'proposed', zxid: version, sessionId: 7n, txnType });
    if (members === null) return version;
    const next = { version, ...parse(members) };
    read({ type: 'membership', active, next });
    active = next;
    return version;
  });
  return zxids.map((each) => labels.find(each, Infinity) ?? expect.fail());
}

it.each([
  [PROMOTED, 'add voter 4', 'add voter 4'],
  [REMOVED, 'remove server 4', 'remove S4'],
  ['12 345', 'remove voter 3', 'remove voter 3'],
  ['12 45', 'remove voter 3', 'remove voter 3'],
  ['123 456', 'add observer 6', 'add observer 6'],
  ['124 35', 'replace voter 3 with 4', 'voters 1,2,4'],
  ['12345 ', 'add voters 4 and 5', 'add voters 4,5'],
  ['124 5', 'replace voter 3 with 4', 'voters 1,2,4'],
])('names a change to %j by what it does, also in a narrow cell', (members, name, short) => {
  const [label = expect.fail()] = play([members]);
  expect([formatTxnLabel(label), fitLabel(label, 7.7)]).toEqual([`reconfig: ${name}`, short]);
});

it('counts a refusal as a step of a promotion only if a room completes it', () => {
  const read = (...args: Parameters<typeof play>) =>
    play(...args).flatMap((label) => (label.isFailed ? nameAction(label) : []));
  expect(read([null, REMOVED, null, PROMOTED])).toEqual(['reconfig', 'reconfig']);
  expect(read([null])).toEqual(['write']);
  expect(read([null, REMOVED, null, START])).toEqual(['write', 'write']);
  expect(read([null, REMOVED, PROMOTED], false)).toEqual(['write']);
});

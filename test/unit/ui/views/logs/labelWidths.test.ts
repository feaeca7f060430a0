import { expect, it } from 'vitest';
import { zxid } from '../../../../../src/core/wire/ids.ts';
import { LabelWidths } from '../../../../../src/ui/views/logs/labelWidths.ts';
import { fitLabel } from '../../../../../src/ui/views/logs/logText.ts';
import { textWidth } from '../../../../../src/ui/base/util/textWidth.ts';
import { OpCode } from '../../../../../src/core/wire/opCodes.ts';

const LABEL = { op: OpCode.setData, path: '/controller', value: null, session: null };
const WITH_VALUE = { ...LABEL, value: 'broker-1' };

it('a column keeps its width when its value arrives later, however many others follow', () => {
  const widths = new LabelWidths();
  const first = widths.find(zxid(1n), LABEL);
  for (let counter = 2n; counter < 3_000n; counter++) {
    expect(widths.find(zxid(counter), WITH_VALUE)).toBeGreaterThan(first);
    expect(widths.find(zxid(1n), WITH_VALUE)).toBe(first);
  }
});

it('another write with the same zxid gets its own width', () => {
  const widths = new LabelWidths();
  expect(widths.find(zxid(1n), LABEL)).toBeGreaterThan(
    widths.find(zxid(1n), { ...LABEL, path: '/a' }),
  );
});

it.each(['日本語のとても長い名前です', '아주긴이름을가진노드입니다', '🙂'.repeat(12)])(
  'the label of /%s leaves a whole square for each character',
  (name) => {
    const text = fitLabel({ ...LABEL, path: `/${name}` }, 9);
    const narrow = text.replace(/[^ -~…]/gu, '');
    expect(textWidth(narrow, 1) + [...text].length - narrow.length).toBeLessThanOrEqual(9);
  },
);

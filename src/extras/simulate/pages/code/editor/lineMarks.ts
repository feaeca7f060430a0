/** Highlights lines of the editor, with the names of the clients that wait on them. */

import { RangeSet, StateEffect, StateField } from '@codemirror/state';
import { Decoration, EditorView, GutterMarker, gutterLineClass } from '@codemirror/view';

export interface LineMark {
  readonly line: number;
  readonly clients: readonly string[];
  readonly isFailed: boolean;
}

export const setLineMarks = StateEffect.define<readonly LineMark[]>();

class NumberMark extends GutterMarker {
  constructor(className: string) {
    super();
    this.elementClass = className;
  }
}

const classOf = ({ isFailed }: LineMark): string => (isFailed ? 'failed' : 'waiting');

export const lineMarks = StateField.define<readonly (LineMark & { readonly from: number })[]>({
  create: () => [],
  update: (marks, { effects, docChanged, newDoc }) => {
    const effect = effects.findLast((each) => each.is(setLineMarks));
    if (effect?.is(setLineMarks) !== true) return docChanged ? [] : marks;
    return effect.value
      .filter(({ line }) => line >= 1 && line <= newDoc.lines)
      .map((mark) => ({ ...mark, from: newDoc.line(mark.line).from }));
  },
  provide: (field) => [
    EditorView.decorations.from(field, (marks) =>
      Decoration.set(
        marks.map((mark) => {
          const names = mark.clients.join(', ');
          const attributes = names === '' ? {} : { 'data-clients': names };
          return Decoration.line({ class: classOf(mark), attributes }).range(mark.from);
        }),
        true,
      ),
    ),
    gutterLineClass.from(field, (marks) =>
      RangeSet.of(
        marks.map((mark) => new NumberMark(classOf(mark)).range(mark.from)),
        true,
      ),
    ),
  ],
});

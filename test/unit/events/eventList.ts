/** Writes the API page's list of events from their types. */

import ts from 'typescript';

const SOURCE = 'src/core/ports/probe.ts';
/** The page explains these in words. */
const EXPLAINED = [
  'Sid',
  'Epoch',
  'Zxid',
  'SessionId',
  'Uint8Array',
  'EnsembleCommand',
  'ActiveFault',
  'SeatView',
];

const membersOf = (type: ts.Type): readonly ts.Type[] => (type.isUnion() ? type.types : [type]);

export class EventList {
  readonly #checker: ts.TypeChecker;
  readonly #event: ts.Type;
  /** The types that the fields so far have named. */
  readonly #named = new Map<string, ts.Type>();

  constructor() {
    const options = {
      strict: true,
      lib: ['lib.es5.d.ts'],
      types: [],
      moduleResolution: ts.ModuleResolutionKind.Bundler,
    };
    const program = ts.createProgram([SOURCE], options);
    this.#checker = program.getTypeChecker();
    const event = program
      .getSourceFile(SOURCE)
      ?.statements.filter(ts.isTypeAliasDeclaration)
      .find(({ name }) => name.text === 'ProbeEvent');
    if (event === undefined) throw new Error(`${SOURCE} has no ProbeEvent`);
    this.#event = this.#checker.getTypeAtLocation(event);
  }

  toMarkdown(): string {
    const events = membersOf(this.#event).flatMap((event) => {
      const [topic] = this.#valuesOf(event, 'topic');
      const fields = this.#listFields(event, ['topic', 'type']);
      return this.#valuesOf(event, 'type').map((type) => `- **\`${topic}.${type}\`**: ${fields}`);
    });
    // Describing a type can name further ones, which the iteration then reaches.
    const types = Array.from(
      this.#named,
      ([name, type]) => `- **\`${name}\`**: ${this.#describe(type)}`,
    );
    return [...events.sort(), '', 'Their fields have these types:', '', ...types.sort()].join('\n');
  }

  #valuesOf(event: ts.Type, tag: string): readonly string[] {
    const property = event.getProperty(tag);
    const values = property === undefined ? [] : membersOf(this.#checker.getTypeOfSymbol(property));
    return values.filter((value) => value.isStringLiteral()).map(({ value }) => value);
  }

  #describe(type: ts.Type): string {
    const variants = membersOf(type).map((each) => this.#listFields(each));
    return type.isUnion() ? ['one of', ...variants].join('\n  - ') : variants.join('');
  }

  #listFields(type: ts.Type, omitted: readonly string[] = []): string {
    const fields = type.getProperties().filter(({ name }) => !omitted.includes(name));
    return fields.map((field) => `\`${this.#formatField(field)}\``).join(', ');
  }

  /** Uses the type as it is written, since the checker would spell out the names of types. */
  #formatField(field: ts.Symbol): string {
    const name = `${field.name}${field.flags & ts.SymbolFlags.Optional ? '?' : ''}`;
    const declared = field.declarations?.find(ts.isPropertySignature)?.type;
    if (declared === undefined) throw new Error(`the field ${field.name} has no written type`);
    const text = this.#formatType(declared).replaceAll(/readonly | \| undefined/g, '');
    return `${name}: ${text.replaceAll(/\s+/g, ' ')}`;
  }

  /** Spells out the names of strings, and notes the names of objects. */
  #formatType(node: ts.Node): string {
    if (!ts.isTypeReferenceNode(node)) {
      // The formatter starts a union of several lines with a bar.
      let text = node.getText().replace(/^\|\s*/, '');
      node.forEachChild(
        (child) => void (text = text.replace(child.getText(), this.#formatType(child))),
      );
      return text;
    }
    const name = node.getText();
    if (EXPLAINED.includes(name)) return name;
    const type = this.#checker.getTypeFromTypeNode(node);
    const members = membersOf(type);
    if (members.every(({ flags }) => flags & ts.TypeFlags.StringLike)) {
      return members
        .map((each) => (each.isStringLiteral() ? `'${each.value}'` : 'string'))
        .join(' | ');
    }
    this.#named.set(name, type);
    return name;
  }
}

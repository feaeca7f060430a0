/**
 * Parses a JAAS login configuration, as Java's `ConfigFile` does. Errors never quote the file,
 * because after a stray quote any part of it may be a password.
 */

import type { JaasSections } from './authConfig.ts';
import { ConfigError } from './configError.ts';

export interface JaasSource {
  /** The file's name, for errors. */
  readonly name: string;
  readonly text: string;
  /** The Java system properties, for `${property}` in values. */
  readonly properties: ReadonlyMap<string, string>;
}

interface Token {
  readonly kind: 'word' | 'string' | 'symbol' | 'end';
  readonly text: string;
  readonly line: number;
}

interface LoginModule {
  readonly className: Token;
  readonly options: readonly (readonly [name: string, value: Token])[];
}

/** The modules that only hold passwords. Guides for Kafka use its own module in ZooKeeper's sections. */
const PASSWORD_MODULES = [
  'org.apache.zookeeper.server.auth.DigestLoginModule',
  'org.apache.kafka.common.security.plain.PlainLoginModule',
];
const CONTROL_FLAGS = ['required', 'requisite', 'sufficient', 'optional'];

const TOKEN =
  /(?<skipped>\s+|\/\/.*|\/\*[^]*?\*\/)|(?<quote>["'])(?<string>(?:\\.|(?!\k<quote>)[^\\\n])*)\k<quote>|(?<word>[\w$*.\u00a1-\uffff-]+)|[^]/g;

const ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};

/** Explanations for characters that cannot start a token. */
const STRAY: Readonly<Record<string, string>> = {
  '"': 'a quoted value does not end on this line',
  "'": 'a quoted value does not end on this line',
  '#': 'comments start with //, and a value that contains # needs quotes',
  '/': 'a /* comment does not end, or a value that contains / needs quotes',
};

/**
 * Returns the options of the `wanted` sections that the file has. Other sections belong to other
 * programs, so only their syntax is checked.
 *
 * @throws ConfigError with the file, the line and the cause
 */
export function parseJaasFile(source: JaasSource, wanted: readonly string[]): JaasSections {
  const parser = new Parser(source);
  const sections = [...parser.sections()].filter(([name]) => wanted.includes(name));
  return Object.fromEntries(
    sections.map(([name, modules]) => [
      name,
      Object.fromEntries(modules.flatMap((module) => readOptions(source, name, module))),
    ]),
  );
}

const errorAt = ({ name }: JaasSource, line: number, cause: string): ConfigError =>
  new ConfigError(null, `${name}, line ${line}: ${cause}`);

function readOptions(
  source: JaasSource,
  section: string,
  { className, options }: LoginModule,
): (readonly [string, string])[] {
  if (!PASSWORD_MODULES.includes(className.text)) {
    const cause = className.text.includes('Krb5')
      ? `section ${section} uses Kerberos, which is not supported; use ${PASSWORD_MODULES[0]}`
      : `section ${section} uses an unknown login module; use ${PASSWORD_MODULES[0]}`;
    throw errorAt(source, className.line, cause);
  }
  return options.map(([name, value]) => [name, expand(source, name, value)]);
}

function expand(source: JaasSource, option: string, { text, line }: Token): string {
  return text.replace(/\$\{([^{}][^}]*)\}/g, (_, property: string) => {
    const value = source.properties.get(property);
    if (value !== undefined && value !== '') return value;
    const cause = `the value of ${option} refers to a \${property} that is not set; add -Dproperty=value to SERVER_JVMFLAGS`;
    throw errorAt(source, line, cause);
  });
}

function tokenize(source: JaasSource): Token[] {
  const tokens: Token[] = [];
  let line = 1;
  for (const match of source.text.replace(/\r\n?/g, '\n').matchAll(TOKEN)) {
    const [text] = match;
    const { skipped, string, word } = match.groups ?? {};
    if (skipped !== undefined) line += skipped.split('\n').length - 1;
    else if (string !== undefined) tokens.push({ kind: 'string', text: unescape(string), line });
    else if (word !== undefined && /[‘’“”]/.test(word)) {
      throw errorAt(source, line, 'replace the curly quotes with straight ones');
    } else if (word !== undefined) tokens.push({ kind: 'word', text, line });
    else if ('{}=;'.includes(text)) tokens.push({ kind: 'symbol', text, line });
    else throw errorAt(source, line, STRAY[text] ?? 'a value with special characters needs quotes');
  }
  return tokens;
}

const unescape = (text: string): string =>
  text.replace(/\\([0-3][0-7]{0,2}|[4-7][0-7]?|.)/g, (_, escaped: string) =>
    /^[0-7]/.test(escaped)
      ? String.fromCharCode(Number.parseInt(escaped, 8))
      : (ESCAPES[escaped] ?? escaped),
  );

class Parser {
  readonly #source: JaasSource;
  readonly #tokens: readonly Token[];
  #index = 0;

  constructor(source: JaasSource) {
    this.#source = source;
    this.#tokens = tokenize(source);
  }

  sections(): ReadonlyMap<string, readonly LoginModule[]> {
    const sections = new Map<string, LoginModule[]>();
    while (this.#next.kind !== 'end') {
      const { text: name, line } = this.#text('expected the name of a section');
      this.#symbol('{', 'expected { after the name of the section');
      if (sections.has(name)) throw errorAt(this.#source, line, `section ${name} appears twice`);
      const modules: LoginModule[] = [];
      while (!this.#skip('}')) modules.push(this.#module());
      this.#symbol(';', 'expected ; after the } that ends the section');
      sections.set(name, modules);
    }
    return sections;
  }

  #module(): LoginModule {
    const className = this.#text('expected a login module, or } to end the section');
    if (!CONTROL_FLAGS.includes(this.#next.text.toLowerCase())) {
      throw this.#errorAfterPrevious(
        'expected a login module followed by "required"; only its last option ends with ;',
      );
    }
    this.#index += 1;
    const options: [string, Token][] = [];
    while (!this.#skip(';')) {
      const name = this.#text('expected ; after the last option');
      this.#symbol('=', 'expected = after the name of an option');
      options.push([name.text, this.#text('expected a value after =')]);
    }
    return { className, options };
  }

  get #next(): Token {
    return this.#tokens[this.#index] ?? { kind: 'end', text: '', line: 0 };
  }

  #text(cause: string): Token {
    const token = this.#next;
    if (token.kind === 'symbol' || token.kind === 'end') throw this.#errorAfterPrevious(cause);
    this.#index += 1;
    return token;
  }

  #symbol(symbol: string, cause: string): void {
    if (!this.#skip(symbol)) throw this.#errorAfterPrevious(cause);
  }

  #skip(symbol: string): boolean {
    const isNext = this.#next.kind === 'symbol' && this.#next.text === symbol;
    if (isNext) this.#index += 1;
    return isNext;
  }

  /** Something is missing, and it belongs on the line of the previous token. */
  #errorAfterPrevious(cause: string): ConfigError {
    return errorAt(this.#source, (this.#tokens[this.#index - 1] ?? this.#next).line, cause);
  }
}

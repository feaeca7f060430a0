/** Parses the console's input: pasted text into lines, and a line into words and options, as zkCli does. */

/** A command with wrong arguments. The message is the one that zkCli prints. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
}

export interface Arguments {
  /** The options and their values. A flag's value is empty. */
  readonly options: ReadonlyMap<string, string>;
  readonly rest: readonly string[];
}

const WORD = /\s*([^"']\S*|"[^"]*"|'[^']*')\s*/g;

/** Splits at spaces, except inside single or double quotes. An unclosed quote is dropped. */
export function wordsOf(line: string): readonly string[] {
  return [...line.matchAll(WORD)].map(([, word = '']) =>
    /^["']/.test(word) ? word.slice(1, -1) : word,
  );
}

/** The options of a command. */
export interface OptionSpec {
  /** Letters without a value. */
  readonly flags?: string;
  /** Letters with a value. */
  readonly valued?: string;
  /** Longer names with a value, such as `-members`. */
  readonly valuedNames?: readonly string[];
  readonly choice?: Choice;
}

/** A group of options that exclude each other. */
export interface Choice {
  /** Each letter with zkCli's name for it. */
  readonly letters: ReadonlyMap<string, string>;
  /** Whether exactly one must be given. */
  readonly required: boolean;
}

const CLI = 'org.apache.commons.cli.';

/** @throws CommandError with the message of zkCli's parser */
export function parseArguments(words: readonly string[], spec: OptionSpec): Arguments {
  const options = new Map<string, string>();
  const rest: string[] = [];
  /** An option whose value must be the next word. */
  let pending: string | null = null;
  for (const [index, word] of words.entries()) {
    if (word === '--') {
      // After `--`, everything is an argument, even if it starts with a hyphen.
      rest.push(...words.slice(index + 1));
      break;
    }
    if (pending !== null && !isOption(word, spec)) {
      keepFirst(options, pending, word);
      pending = null;
    } else if (!word.startsWith('-') || word === '-') rest.push(word);
    else {
      for (const { name, value } of optionsOf(word, spec)) {
        if (pending !== null) throw missingArgument(pending);
        checkChoice(name, options, spec);
        if (value === null) pending = name;
        else keepFirst(options, name, value);
      }
    }
  }
  if (pending !== null) throw missingArgument(pending);
  checkRequired(options, spec);
  return { options, rest };
}

const missingArgument = (option: string): CommandError =>
  new CommandError(`${CLI}MissingArgumentException: Missing argument for option: ${option}`);

/** Stores an option's value. If an option is given twice, zkCli uses the first value. */
function keepFirst(options: Map<string, string>, name: string, value: string): void {
  if (!options.has(name)) options.set(name, value);
}

interface GivenOption {
  readonly name: string;
  /** The option's value. Null if the value is the next word, and empty for a flag. */
  readonly value: string | null;
}

const takesValue = (name: string, { valued = '', valuedNames = [] }: OptionSpec): boolean =>
  (name.length === 1 && valued.includes(name)) || valuedNames.includes(name);

const isKnown = (name: string, spec: OptionSpec): boolean =>
  takesValue(name, spec) || (name.length === 1 && spec.flags?.includes(name) === true);

/**
 * Whether the word is a known option. An unknown word that starts with a hyphen can be an option's
 * value, as in `-v -1`.
 */
function isOption(word: string, spec: OptionSpec): boolean {
  const [, name = ''] = /^-([^=]+)/.exec(word) ?? [];
  return isKnown(name, spec) || isKnown(name.slice(0, 1), spec);
}

/**
 * Parses `-s`, `-members`, `-v=1`, and joined letters, where the last may have its value in the same word: `-sv1`.
 */
function optionsOf(word: string, spec: OptionSpec): readonly GivenOption[] {
  const text = word.slice(1);
  if (isKnown(text, spec)) return [{ name: text, value: takesValue(text, spec) ? null : '' }];
  const [, name = '', value = ''] = /^(.)=(.*)$/s.exec(text) ?? [];
  if (takesValue(name, spec)) return [{ name, value }];
  const given: GivenOption[] = [];
  for (const [at, letter] of [...text].entries()) {
    if (!isKnown(letter, spec) || text.includes('=')) throw unrecognized(word);
    const valued = takesValue(letter, spec);
    given.push({ name: letter, value: valued ? text.slice(at + 1) || null : '' });
    if (valued) break;
  }
  return given;
}

const unrecognized = (word: string): CommandError =>
  new CommandError(`${CLI}UnrecognizedOptionException: Unrecognized option: ${word}`);

/** @throws CommandError if another of the same choice was given before */
function checkChoice(
  letter: string,
  options: ReadonlyMap<string, string>,
  { choice }: OptionSpec,
): void {
  const chosen = [...(choice?.letters.keys() ?? [])].find((each) => options.has(each));
  if (choice?.letters.has(letter) && chosen !== undefined && chosen !== letter) {
    throw new CommandError(
      `${CLI}AlreadySelectedException: The option '${letter}' was specified but an option from this group has already been selected: '${chosen}'`,
    );
  }
}

function checkRequired(options: ReadonlyMap<string, string>, { choice }: OptionSpec): void {
  if (choice?.required !== true) return;
  if ([...choice.letters.keys()].some((letter) => options.has(letter))) return;
  const all = [...choice.letters].map(([letter, text]) => `-${letter} ${text}`).join(', ');
  throw new CommandError(`${CLI}MissingOptionException: Missing required option: [${all}]`);
}

/** A comment after a command. A `#` in quotes, or without a space after it as in `#fff`, is part of the command. */
const COMMENT = /^((?:"[^"]*"|'[^']*'|[^"'])*?)(?:^|\s)#(?:\s.*)?$/;

/** The commands without empty lines and comments. Null for a single line, which stays in the field for editing. */
export function pastedLines(text: string): readonly string[] | null {
  const lines = text.split(/\r\n|\r|\n/).filter((line) => line.trim() !== '');
  if (lines.length < 2) return null;
  return lines.map(withoutComment).filter((line) => line !== '');
}

function withoutComment(line: string): string {
  if (line.trimStart().startsWith('#')) return '';
  return (COMMENT.exec(line)?.[1] ?? line).trim();
}

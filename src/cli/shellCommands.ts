/** Splits a shell script into commands and expands their words, without running anything. */

/** Stands for text that only a shell could compute, such as the output of a command. */
export const UNKNOWN = '\ue000';

export interface ShellCommand {
  readonly line: number;
  /** As written, without leading keywords such as `then`. */
  readonly words: readonly string[];
  /** It is in an `if`, a loop, a function or a subshell, or follows `&&`, `||` or `return`. */
  readonly isConditional: boolean;
}

const OPENING = ['if', 'case', 'for', 'while', 'until', '{'];
const CLOSING = ['fi', 'esac', 'done', '}'];
const KEYWORDS = [...OPENING, ...CLOSING, 'then', 'elif', 'else', 'do', '!'];
const GROUP_ENDS: Readonly<Record<string, string>> = {
  "'": "'",
  '"': '"',
  '`': '`',
  '$(': ')',
  '${': '}',
};

export function parseCommands(script: string): readonly ShellCommand[] {
  const commands: ShellCommand[] = [];
  let words: string[] = [];
  let [line, firstLine, blockDepth, subshellDepth] = [1, 1, 0, 0];
  let [isChained, mayHaveEnded] = [false, false];
  for (const token of tokenize(`${script.replace(/\r\n?/g, '\n')}\n`)) {
    if (words.length === 0) firstLine = line;
    line += token.split('\n').length - 1;
    if (/^(#|[ \t]|\\\n)/.test(token)) continue;
    if (/^[\n;&|()]$/.test(token)) {
      if (words.length > 0) {
        const isConditional = blockDepth + subshellDepth > 0 || isChained || mayHaveEnded;
        commands.push({ line: firstLine, words, isConditional });
        mayHaveEnded ||= words[0] === 'return';
        isChained = false;
      }
      words = [];
      isChained ||= token === '&' || token === '|';
      if (token === '(') subshellDepth += 1;
      // The patterns of a `case` have no opening parenthesis.
      if (token === ')' && subshellDepth > 0) subshellDepth -= 1;
    } else if ((words.length === 0 || token === '{') && KEYWORDS.includes(token)) {
      blockDepth += Number(OPENING.includes(token)) - Number(CLOSING.includes(token));
      words = [];
    } else words.push(token);
  }
  // A quote that is never closed takes the last line break with it.
  return words.length === 0
    ? commands
    : [...commands, { line: firstLine, words, isConditional: true }];
}

function* tokenize(text: string): Generator<string> {
  for (let at = 0; at < text.length;) {
    const start = at;
    const [other] = /^(#.*|\\\n|[ \t\n;&|()])/.exec(text.slice(at)) ?? [];
    if (other !== undefined) at += other.length;
    else while (/[^ \t\n;&|()]/.test(text.charAt(at))) at = endOfPart(text, at, false);
    yield text.slice(start, at);
  }
}

/** The end of the character, escape, quotation, variable or substitution that starts at `start`. */
function endOfPart(text: string, start: number, isQuoted: boolean): number {
  const [first = ''] = /^(\\.|\$\w+|\$[({]|.)/s.exec(text.slice(start)) ?? [];
  const end = isQuoted && first === "'" ? undefined : GROUP_ENDS[first];
  let at = start + first.length;
  if (end === undefined) return at;
  for (let depth = 0; at < text.length && (text[at] !== end || depth > 0);) {
    if (end === ')') depth += Number(text[at] === '(') - Number(text[at] === ')');
    at = end === "'" ? at + 1 : endOfPart(text, at, end === '"');
  }
  return at + 1;
}

type LookUp = (name: string) => string | undefined;

/** Removes quotes and replaces `$NAME`, `${NAME}` and `${NAME:-default}`. Other substitutions become {@link UNKNOWN}. */
export function expandWord(word: string, lookUp: LookUp, isQuoted = false): string {
  let expanded = '';
  for (let at = 0; at < word.length;) {
    const part = word.slice(at, endOfPart(word, at, isQuoted));
    expanded += expandPart(part, lookUp, isQuoted);
    at += part.length;
  }
  return expanded;
}

function expandPart(part: string, lookUp: LookUp, isQuoted: boolean): string {
  if (part.length === 1) return part;
  if (part === '\\\n') return '';
  if (part.startsWith('\\')) return isQuoted && !/^.[$`"\\]/.test(part) ? part : part.slice(1);
  if (part.startsWith("'")) return part.slice(1, -1);
  if (part.startsWith('"')) return expandWord(part.slice(1, -1), lookUp, true);
  const [, name, operator, fallback = ''] =
    /^\$(\w+)$/.exec(part) ?? /^\$\{(\w+)(?:(:?-)(.*))?\}$/s.exec(part) ?? [];
  if (name === undefined) return UNKNOWN;
  const value = lookUp(name);
  const isMissing = value === undefined || (value === '' && operator === ':-');
  return isMissing ? expandWord(fallback, lookUp, isQuoted) : value;
}

/**
 * Reads the variables in the shell files that ZooKeeper's start scripts load, such as `conf/java.env`. The files are
 * never executed. Plain assignments are applied, and any other line that may hold a security setting is an error.
 */

import { statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { ConfigError } from '../core/config/configError.ts';
import { readTextFile } from '../platform/node/textFile.ts';
import { findSecurityOptions } from './ignoredSettings.ts';
import { expandWord, parseCommands, type ShellCommand, UNKNOWN } from './shellCommands.ts';
import { type Environment, SERVER_VARIABLES } from './systemProperties.ts';

/** In the order in which they are loaded. `environment` is Debian's. */
const FILE_NAMES = ['environment', 'zookeeper-env.sh', 'java.env'];
/** Stands for text that is not known either, but that contains no security setting. */
const VARYING = '\ue001';
const ASSIGNMENT = /^([A-Za-z_]\w*)(\+?)=(.*)$/s;
/** `${NAME:=default}`, which assigns as it expands. */
const DEFAULT_ASSIGNMENT = /^("?)\$\{(\w+)(:?)=(.*)\}\1$/s;
const SETTING = /-D(?:zookeeper|jute|znode|readonlymode)\.[\w.-]+/g;
const DECLARATIONS = ['export', 'declare', 'typeset', 'readonly', 'local'];

export interface LoadedEnvironment {
  readonly environment: Environment;
  /** The files that were read. */
  readonly files: readonly string[];
  readonly warnings: readonly string[];
}

/** Adds the variables of the files beside `configFile` and in `$ZOOCFGDIR`. @throws ConfigError */
export function loadEnvironmentFiles(
  configFile: string,
  inherited: Environment,
): LoadedEnvironment {
  const folder = resolve(inherited['ZOOCFGDIR'] || dirname(configFile));
  // `zkEnv.sh` sets these before it loads the files.
  const reader = new Reader({
    ZOOBINDIR: VARYING,
    ZOOKEEPER_PREFIX: VARYING,
    ...inherited,
    ZOOCFGDIR: folder,
  });
  for (const each of new Set([resolve(dirname(configFile)), folder])) {
    for (const name of FILE_NAMES) reader.read(join(each, name), false);
  }
  const environment = { ...inherited };
  for (const [name, value] of reader.assigned) {
    // Unlike in a shell, inherited options stay, so that a file cannot drop a protection by accident.
    environment[name] = SERVER_VARIABLES.includes(name)
      ? `${inherited[name] ?? ''} ${value}`
      : value;
  }
  return { environment, files: reader.files, warnings: reader.warnings };
}

const isKnown = (text: string): boolean => !text.includes(UNKNOWN) && !text.includes(VARYING);

/** Rewrites `: ${NAME:=default}` as `NAME=${NAME:-default}`. */
function withPlainAssignments(words: readonly string[]): readonly string[] {
  const [first, ...rest] = words;
  if (first !== ':' || !rest.every((word) => DEFAULT_ASSIGNMENT.test(word))) return words;
  return rest.map((word) => word.replace(DEFAULT_ASSIGNMENT, '$2=$1$${$2$3-$4}$1'));
}

class Reader {
  readonly assigned = new Map<string, string>();
  readonly files: string[] = [];
  readonly warnings: string[] = [];
  readonly #inherited: Environment;
  readonly #lookUp = (name: string): string | undefined =>
    this.assigned.get(name) ?? this.#inherited[name];

  constructor(inherited: Environment) {
    this.#inherited = inherited;
  }

  read(file: string, isConditional: boolean): void {
    if (this.files.includes(file) || statSync(file, { throwIfNoEntry: false })?.isFile() !== true)
      return;
    this.files.push(file);
    for (const command of parseCommands(readTextFile(file))) {
      this.#follow(
        isConditional ? { ...command, isConditional } : command,
        `${file}, line ${command.line}`,
      );
    }
  }

  #follow({ words: written, isConditional }: ShellCommand, place: string): void {
    const words = withPlainAssignments(written);
    const [first = '', argument = ''] = words;
    if (first === '.' || first === 'source' || first === 'eval') {
      const file = expandWord(argument.replace(/^~/, '$HOME'), this.#lookUp);
      if (first === 'eval' || !isKnown(file)) throw needsShell(place, 'what this line loads');
      this.read(resolve(file), isConditional);
      return;
    }
    const assigns = DECLARATIONS.includes(first) || words.every((word) => ASSIGNMENT.test(word));
    for (const word of words) {
      const [, name, plus, value = ''] = ASSIGNMENT.exec(word) ?? [];
      if (first === 'unset' && !isConditional) this.assigned.delete(word);
      else if (name === undefined || !assigns) this.#skip(word, place);
      else if (isConditional) this.#skipAssignment(name, value, place);
      else this.#assign(name, plus === '' ? value : `\${${name}}${value}`, place);
    }
  }

  /** Reports the settings in text that is not applied. */
  #skip(text: string, place: string): void {
    refuseSecurityOptions(text, place);
    for (const [key] of text.matchAll(SETTING)) {
      this.warnings.push(
        `${place}: ${key} has no effect, because this server does not run shell files`,
      );
    }
  }

  #assign(name: string, word: string, place: string): void {
    const value = expandWord(word, this.#lookUp);
    this.assigned.set(
      name,
      SERVER_VARIABLES.includes(name) ? this.#knownOptions(name, value, place) : value,
    );
  }

  #skipAssignment(name: string, word: string, place: string): void {
    const added = expandWord(word, (other) => (other === name ? '' : this.#lookUp(other)));
    if (SERVER_VARIABLES.includes(name)) {
      this.#knownOptions(name, added.replace(/\S+/g, `$&${VARYING}`), place);
      return;
    }
    // The options of both outcomes are kept, so that they are reported if the variable is used.
    const options = `${this.#lookUp(name) ?? ''} ${added}`
      .split(/\s+/)
      .filter((each) => each.startsWith('-D'));
    const mark = `${this.#lookUp(name)}${added}`.includes(UNKNOWN) ? UNKNOWN : VARYING;
    this.assigned.set(name, [mark, ...options.map((option) => option + VARYING)].join(' '));
  }

  /** Leaves out the options that only a shell could compute. */
  #knownOptions(name: string, value: string, place: string): string {
    return value.replace(/\S+/g, (option) => {
      if (isKnown(option)) return option;
      this.#skip(option, place);
      const [key = ''] = option.split('=');
      const hidesKey =
        key.startsWith('-D') && !isKnown(option.includes('=') ? key : key.replaceAll(VARYING, ''));
      if (hidesKey || option.startsWith(UNKNOWN) || /^(@|-XX:VMOptionsFile)/.test(option))
        throw needsShell(place, name);
      return '';
    });
  }
}

function refuseSecurityOptions(text: string, place: string): void {
  const [option] = findSecurityOptions(text);
  if (option !== undefined) throw needsShell(place, `-D${option.key}`);
}

const needsShell = (place: string, subject: string): ConfigError =>
  new ConfigError(
    null,
    `${place}: only a shell can work out ${subject}, and this server does not run shell files; so that no security setting is lost, write it as a plain assignment such as SERVER_JVMFLAGS="-Dkey=value"`,
  );

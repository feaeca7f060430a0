/** Finds the user's line in a stack trace of V8, SpiderMonkey or JavaScriptCore. */

import { isError } from './formatValue.ts';
import type { SourceLine } from './results.ts';

/** Number of stack frames to capture. This is enough to reach the user's code through a recipe and its helpers. */
const MAX_FRAME_COUNT = 40;

/** `at name (file:1:2)`, `at async file:1:2`, and `at eval (eval at f (outer:1:2), file:3:4)`. */
const V8_FRAME = /^\s+at (?:async )?(?:.*?\((?:eval at .*, )?(.+):(\d+):\d+\)|(.+):(\d+):\d+)$/;
/** `name@file:1:2`, and `async*name@file:1:2`. */
const OTHER_FRAME = /^[^@]*@(.+):(\d+):\d+$/;

const DEPENDENCY = /^node:|[\\/]node_modules[\\/]/;
/** Extracts the folder of Tabkeeper's sources or bundles from the path of this module. */
const OWN_FOLDER =
  /^.*[\\/](?:src(?=[\\/]extras[\\/]simulate[\\/])|dist(?=[\\/](?:node|commonjs)[\\/]))[\\/]/;

/** Returns an error whose stack trace shows the current call. */
export function captureSite(): Error {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = MAX_FRAME_COUNT;
  const site = new Error('call site');
  Error.stackTraceLimit = stackTraceLimit;
  return site;
}

function parseStack(stack: string): SourceLine[] {
  const lines = stack.split(/\r?\n/);
  // Use one format for the whole stack. V8's stack starts with the error's message, which may look like a frame of
  // the other format.
  const format = lines.some((line) => V8_FRAME.test(line)) ? V8_FRAME : OTHER_FRAME;
  return lines.flatMap((text) => {
    const match = format.exec(text);
    const file = match?.[1] ?? match?.[3];
    return file === undefined ? [] : [{ file, line: Number(match?.[2] ?? match?.[4]) }];
  });
}

/**
 * Returns the innermost frame in `sourceFile`. Without one, returns the innermost frame that belongs neither to
 * Tabkeeper nor to a dependency.
 */
export function findSource(error: unknown, sourceFile: string | null): SourceLine | null {
  if (!isError(error)) return null;
  const isUsers = ({ file }: SourceLine): boolean =>
    sourceFile === null
      ? !DEPENDENCY.test(file) && !file.replace('file://', '').startsWith(ownPrefix())
      : file.includes(sourceFile);
  return parseStack(String(error.stack)).find(isUsers) ?? null;
}

let knownPrefix: string | undefined;

function ownPrefix(): string {
  if (knownPrefix !== undefined) return knownPrefix;
  const file = parseStack(String(captureSite().stack))[0]?.file.replace('file://', '') ?? '';
  knownPrefix = OWN_FOLDER.exec(file)?.[0] ?? file;
  return knownPrefix;
}

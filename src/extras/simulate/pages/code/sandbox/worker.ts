/** The entry point of the sandbox's Worker. It receives a port, runs one job from it, and is then discarded. */

import { errorMessage } from '../../../../../core/base/errors.ts';
import type { Helpers, Program } from '../../../program.ts';
import { Budget } from './budget.ts';
import { compile, importModule } from './compile.ts';
import { HEARTBEAT_MS, MAX_ALLOCATED_BYTES, MAX_LOOP_COUNT, MAX_MESSAGE_LENGTH } from './limits.ts';
import { lockDown } from './lockDown.ts';
import { formatMessage, type Job, type Problem, type SandboxMessage } from './messages.ts';
import { runJob } from './runJob.ts';

declare const importScripts: (url: string) => void;

const EXCEEDED = {
  loop: {
    title: 'Endless loop',
    detail: `Loops ran more than ${MAX_LOOP_COUNT.toLocaleString('en')} times in one run. A loop that waits for something must \`await\` it.`,
  },
  memory: {
    title: 'Too much memory',
    detail: `The code allocated more than ${MAX_ALLOCATED_BYTES / 2 ** 20} MB in one run.`,
  },
};

// Save these globals now, because `lockDown` removes them.
const loadScript = importScripts.bind(globalThis);
const createUrl = URL.createObjectURL.bind(URL);
const ScriptBlob = Blob;
const closeWorker = close.bind(globalThis);

/** Replaced once the page's port has arrived. */
let post: (text: string) => void = () => {};
/** The URL of the visitor's script, by which its stack frames are recognised. */
let codeUrl = '';
/**
 * The error with which the code was stopped. Every later call of `stop` throws this error again, so catching it does
 * not let the code continue past a limit.
 */
let stopped: Error | null = null;

const send = (message: SandboxMessage): void => post(formatMessage(message));

function report(problem: Problem): void {
  send({ type: 'problem', ...problem });
  closeWorker();
}

function stop(problem: Omit<Problem, 'line'>, line: number | null = null): never {
  if (stopped === null) {
    stopped = new Error(problem.title);
    const [, inStack] = /^:(\d+)/.exec(stopped.stack?.split(codeUrl)[1] ?? '') ?? [];
    report({ ...problem, line: line ?? (inStack === undefined ? null : Number(inStack)) });
  }
  throw stopped;
}

const toUrl = (expression: string): string =>
  createUrl(new ScriptBlob([`__value = ${expression}\n`], { type: 'text/javascript' }));

/** Evaluates a script from `toUrl`. Unlike `eval`, this gives syntax errors a line in every browser. */
function evaluate(url: string): (...args: unknown[]) => unknown {
  loadScript(url);
  return Reflect.get(globalThis, '__value') as (...args: unknown[]) => unknown;
}

/** Evaluates the visitor's module again for each run, so that its variables do not leak into the next. */
function loadProgram(body: string, checker: string): Program {
  const budget = new Budget((limit, line) => stop(EXCEEDED[limit], line));
  let log: Helpers['log'] = () => {};
  const print = (...values: unknown[]): void => log(...values);
  const scope = {
    ...budget.meteredConstructors(),
    __countLoop: budget.countLoop,
    console: { ...console, log: print, info: print, warn: print, error: print, debug: print },
    require: (name: string) =>
      importModule(name, (detail) => stop({ title: 'Cannot import', detail })),
  };
  const check = evaluate(toUrl(`(${checker}\n)`));
  codeUrl = toUrl(`(${Object.keys(scope).join()}) => function (exports) {${body}\n}`);
  const runModule = evaluate(codeUrl)(...Object.values(scope)) as (exports: object) => void;
  budget.meterMethods();
  return (context) => {
    budget.reset();
    log = context.log;
    const exports: { default?: unknown } = {};
    runModule(exports);
    if (typeof exports.default !== 'function') {
      stop({ title: 'Nothing to run', detail: 'The code must `export default` a function.' });
    }
    return (check(exports.default) as Program)(context);
  };
}

/**
 * Reports a syntax error that `compile` missed and the browser's parser found, such as a name that is declared twice.
 */
function reportSyntaxError(event: ErrorEvent): void {
  event.preventDefault();
  const detail = event.message.replace(/^.*(SyntaxError|WorkerGlobalScope'): /, '');
  report({ title: 'Syntax error', detail, line: event.lineno || null });
}

function start({ mode, code, checker, options }: Job): void {
  const body = compile(code);
  if (typeof body !== 'string') return report(body);
  lockDown(globalThis);
  addEventListener('error', reportSyntaxError);
  const program = loadProgram(body, checker);
  removeEventListener('error', reportSyntaxError);
  runJob(mode, program, {
    ...options,
    sourceFile: codeUrl,
    onProgress: ({ run, phase }) => send({ type: 'progress', run, phase }),
  })
    .then((result) => {
      const text = formatMessage(result);
      if (text.length <= MAX_MESSAGE_LENGTH) return post(text);
      const detail = 'The recording is too large to show. Use fewer clients or fewer requests.';
      return report({ title: 'The run is too long', detail, line: null });
    })
    .catch((error: unknown) =>
      report({ title: 'The simulation failed', detail: errorMessage(error), line: null }),
    );
}

addEventListener(
  'message',
  ({ ports: [port] }) => {
    if (port === undefined) return;
    post = port.postMessage.bind(port);
    port.onmessage = ({ data }: MessageEvent<Job>) => start(data);
    setInterval(() => send({ type: 'alive' }), HEARTBEAT_MS);
    send({ type: 'alive' });
  },
  { once: true },
);

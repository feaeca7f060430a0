/**
 * Parses a lesson; `docs/lessons.md` describes the format. Commands are validated later, by the Worker that plays them.
 */

import type { SceneLine } from '../scenes/scenes.ts';
import type { Lesson, LessonAnswer, LessonQuestion, LessonStep, LessonView } from './lesson.ts';
import { LessonTextError, type Line, readLessonSource } from './lessonLines.ts';

const VIEWS: readonly LessonView[] = ['data', 'logs'];

/** @throws LessonTextError */
export function parseLesson(source: string): Lesson {
  const { title, description, body, headerEnd } = readLessonSource(source);
  const [ensemble, next] = body.filter(({ text }) => text !== '');
  if (ensemble?.marker !== '>' || !ensemble.text.startsWith('ensemble ')) {
    throw new LessonTextError(
      ensemble?.number ?? headerEnd + 1,
      'expected the number of servers, as in "> ensemble 3 seed=7".',
    );
  }
  if (next === undefined) {
    throw new LessonTextError(
      ensemble.number,
      'the lesson has no steps. Add them after this line.',
    );
  }
  // The setup line may be indented, since no answer precedes it.
  const lines = body.map((line) => (line === ensemble ? { ...line, isIndented: false } : line));
  return { title, description, ...new StepReader().read(lines) };
}

/** A mutable answer, used during parsing. */
interface DraftAnswer extends LessonAnswer {
  readonly scene: SceneLine[];
  readonly explanation: string[];
  ensemble: SceneLine | null;
  withoutRule: string | null;
}

interface DraftQuestion extends LessonQuestion {
  readonly answers: DraftAnswer[];
  /** The line number of the question. */
  readonly number: number;
  taughtBy: string | null;
}

interface DraftStep extends LessonStep {
  restart: SceneLine | null;
  readonly scene: SceneLine[];
  readonly text: string[];
  question: DraftQuestion | null;
  highlight: readonly string[] | null;
  javaNames: readonly string[];
  variables: readonly string[];
  chainSid: number | null;
  views: readonly LessonView[];
}

class StepReader {
  readonly #steps: DraftStep[] = [];
  readonly #summary: string[] = [];
  #step = this.#newStep();
  #answer: DraftAnswer | null = null;
  /**
   * The paragraph list that text was last appended to. The next line of text continues its last paragraph, unless a
   * blank line has reset this to null.
   */
  #paragraphs: string[] | null = null;

  read(lines: readonly Line[]): Pick<Lesson, 'steps' | 'summary'> {
    for (const line of lines) this.#read(line);
    this.#endQuestion();
    return { steps: this.#steps, summary: this.#summary };
  }

  #read(line: Line): void {
    const { number, marker, text, isIndented } = line;
    if (marker === '' && text === '') this.#paragraphs = null;
    else if (isIndented) this.#readIndented(line);
    else if (
      this.#summary.length > 0 &&
      marker !== '=' &&
      (marker !== '' || this.#paragraphs === null)
    ) {
      throw new LessonTextError(
        number,
        'the summary (the lines that begin with "=") must come last.',
      );
    } else if (marker === '>' || marker === '!') this.#addSceneLine(line);
    else if (marker === '+') this.#addOption(line);
    else if (marker === '?') this.#addQuestion(line);
    else if (marker === '@') this.#setTaughtBy(line);
    else if (marker === '-' || marker === '*') this.#addAnswer(line);
    else if (marker === '=') this.#appendText(this.#summary, text);
    else if (marker === '#') throw new LessonTextError(number, 'the lesson already has a title.');
    else {
      if (this.#step.question !== null) this.#nextStep();
      this.#appendText(this.#summary.length > 0 ? this.#summary : this.#step.text, text);
    }
  }

  #addSceneLine(line: Line): void {
    if (this.#step.text.length > 0 || this.#step.question !== null) this.#nextStep();
    const [verb, ...settings] = line.text.split(' ');
    if (line.marker === '!' || (verb !== 'ensemble' && verb !== 'replay')) {
      this.#step.scene.push(parseSceneLine(line));
    } else if (this.#step.restart !== null || this.#step.scene.length > 0) {
      throw new LessonTextError(line.number, `"> ${verb}" must be the first command of a step.`);
    } else if (verb === 'replay' && settings.some((word) => !word.includes('='))) {
      throw new LessonTextError(line.number, 'expected settings, as in "> replay without=quorum".');
    } else this.#step.restart = parseSceneLine(line);
  }

  #addOption({ number, text }: Line): void {
    const [option, ...words] = text.split(' ');
    const step = this.#step;
    if (option === 'highlight') step.highlight = words;
    else if (option === 'java') step.javaNames = words;
    else if (option === 'chain' && /^[1-9]\d*$/.test(words.join(' ')))
      step.chainSid = Number(words[0]);
    else if (option === 'variables') {
      step.variables = words;
      if (words.length > 0) step.scene.push({ number, kind: 'variables', text: words.join(' ') });
    } else if (option === 'show' && words.every((word) => VIEWS.some((view) => view === word))) {
      step.views = VIEWS.filter((view) => words.includes(view));
    } else {
      throw new LessonTextError(
        number,
        'expected "+ highlight", "+ java", "+ variables", "+ chain" followed by a server’s id, or "+ show" followed by "data", "logs" or both.',
      );
    }
  }

  #readIndented(line: Line): void {
    const { number, marker, text } = line;
    const answer = this.#answer;
    if (answer === null) {
      throw new LessonTextError(number, 'this line is indented, but does not belong to an answer.');
    }
    const [verb, rule = ''] = text.split(' ');
    if (marker === '>' && verb === 'without') answer.withoutRule = rule;
    else if (marker === '>' && verb === 'ensemble') this.#changeEnsemble(answer, line);
    else if (marker === '>' || marker === '!') answer.scene.push(parseSceneLine(line));
    else this.#appendText(answer.explanation, marker === '' ? text : `${marker} ${text}`);
  }

  #changeEnsemble(answer: DraftAnswer, line: Line): void {
    if (answer.ensemble !== null || answer.scene.length > 0) {
      throw new LessonTextError(
        line.number,
        '"> ensemble" must be the first command of an answer, and may appear only once.',
      );
    }
    answer.ensemble = parseSceneLine(line);
  }

  #addQuestion({ number, text }: Line): void {
    if (this.#step.question !== null) this.#nextStep();
    this.#step.question = { number, text, taughtBy: null, answers: [] };
    this.#paragraphs = null;
  }

  #setTaughtBy({ number, text }: Line): void {
    const { question } = this.#step;
    if (question === null) {
      throw new LessonTextError(
        number,
        'an "@" line, which names the lesson that teaches the answer, must follow a question.',
      );
    }
    question.taughtBy = text;
  }

  #addAnswer({ number, marker, text }: Line): void {
    const { question } = this.#step;
    if (question === null)
      throw new LessonTextError(number, 'an answer needs a question before it.');
    this.#answer = {
      isRight: marker === '*',
      text,
      scene: [],
      ensemble: null,
      withoutRule: null,
      explanation: [],
    };
    question.answers.push(this.#answer);
    this.#paragraphs = null;
  }

  /** Joins consecutive lines into one paragraph. */
  #appendText(paragraphs: string[], text: string): void {
    const last = paragraphs.at(-1);
    if (this.#paragraphs === paragraphs && last !== undefined) {
      paragraphs[paragraphs.length - 1] = `${last} ${text}`;
    } else paragraphs.push(text);
    this.#paragraphs = paragraphs;
  }

  #nextStep(): void {
    this.#endQuestion();
    this.#step = this.#newStep();
  }

  #endQuestion(): void {
    const { question } = this.#step;
    this.#answer = null;
    if (question === null) return;
    const rightCount = question.answers.filter(({ isRight }) => isRight).length;
    if (rightCount === 1 && question.answers.length > 1) return;
    throw new LessonTextError(
      question.number,
      'a question needs at least two answers, with exactly one marked "*" as correct.',
    );
  }

  #newStep(): DraftStep {
    const step: DraftStep = {
      restart: null,
      scene: [],
      text: [],
      question: null,
      highlight: null,
      javaNames: [],
      variables: [],
      chainSid: null,
      views: this.#steps.at(-1)?.views ?? VIEWS,
    };
    this.#steps.push(step);
    return step;
  }
}

/**
 * Converts a command (`>`) or an assertion (`!`) to a scene line. An assertion that starts with `always` must hold with
 * any seed.
 */
function parseSceneLine(line: Line): SceneLine {
  if (line.marker === '>') return toSceneLine(line, 'do');
  const [first, ...rest] = line.text.split(' ');
  return first === 'always'
    ? toSceneLine({ ...line, text: rest.join(' ') }, 'always')
    : toSceneLine(line, 'here');
}

const toSceneLine = ({ number, text }: Line, kind: SceneLine['kind']): SceneLine => ({
  number,
  kind,
  text,
});

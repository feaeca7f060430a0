/**
 * The answers to a lesson's scored questions, in this browser. Other questions are predictions, which a teacher who
 * has rehearsed the lesson must find unanswered.
 */

import { anyText, listOf, nonNegative, shape } from '../../../../../core/wire/fieldCodec.ts';
import type { StoredValue } from '../../../../../ui/base/util/siteData.ts';
import { storedJson } from '../../../../../ui/base/util/storedJson.ts';
import type { Lesson, LessonAnswer } from '../../../lessons/lesson.ts';

export interface GivenAnswers {
  /** The one that is scored. */
  readonly first: LessonAnswer;
  readonly latest: LessonAnswer;
}

/** It holds texts, so that it cannot be mistaken for an answer to a question that the author has changed. */
interface Entry {
  readonly stepIndex: number;
  readonly question: string;
  readonly first: string;
  readonly latest: string;
}

const entriesField = listOf(
  shape<Entry>({ stepIndex: nonNegative, question: anyText, first: anyText, latest: anyText }),
  Infinity,
);

export class QuizAnswers {
  readonly #lesson: Lesson;
  readonly #stored: StoredValue<readonly Entry[]>;

  constructor(lesson: Lesson) {
    this.#lesson = lesson;
    // A lesson from a file or a link has no id.
    this.#stored = storedJson(`tabkeeper.quiz.1.${lesson.title}`, entriesField);
  }

  /** By the index of the step. */
  read(): readonly (readonly [number, GivenAnswers])[] {
    return (this.#stored.read() ?? []).flatMap((entry) => {
      const question = this.#lesson.steps[entry.stepIndex]?.question;
      if (question?.text !== entry.question) return [];
      const [first, latest] = [entry.first, entry.latest].map((wanted) =>
        question.answers.find(({ text }) => text === wanted),
      );
      return first && latest ? [[entry.stepIndex, { first, latest }] as const] : [];
    });
  }

  /** A first answer that another tab has stored stays the first. */
  add(stepIndex: number, { text: latest }: LessonAnswer): void {
    const { text: question, taughtBy = null } = this.#lesson.steps[stepIndex]?.question ?? {};
    if (question === undefined || taughtBy === null) return;
    this.#stored.update((entries) => {
      const earlier = entries?.find(
        (each) => each.stepIndex === stepIndex && each.question === question,
      );
      const others = (entries ?? []).filter((each) => each !== earlier);
      return [...others, { stepIndex, question, first: earlier?.first ?? latest, latest }];
    });
  }

  clear(): void {
    this.#stored.update(() => null);
  }
}

/**
 * Stores the reader's answers to a lesson's scored questions in this browser. Answers to other questions are not
 * stored, so that a teacher who has rehearsed a lesson finds them unanswered in class.
 */

import { anyText, listOf, nonNegative, shape } from '../../../../../core/wire/fieldCodec.ts';
import type { StoredValue } from '../../../../../ui/base/util/siteData.ts';
import { storedJson } from '../../../../../ui/base/util/storedJson.ts';
import type { Lesson, LessonAnswer } from '../../../lessons/lesson.ts';

export interface GivenAnswers {
  /** The reader's first answer, which is the one that is scored. */
  readonly first: LessonAnswer;
  readonly latest: LessonAnswer;
}

/**
 * A stored answer. It holds the texts of the question and the answers, so that it no longer matches once the author
 * has changed them.
 */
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
    // The key uses the title, because a lesson from a file or a link has no id.
    this.#stored = storedJson(`tabkeeper.quiz.1.${lesson.title}`, entriesField);
  }

  /** Returns the stored answers with their step indexes. Answers that no longer match the lesson are left out. */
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

  /**
   * Stores an answer to a scored question. If a first answer is already stored, even by another tab, it stays the
   * first.
   */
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

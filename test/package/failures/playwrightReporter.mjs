/** Saves each test of Playwright with the errors of all attempts, its attachments, and the files that its own steps point to. */

import { writeFileSync } from 'node:fs';

export default class Reporter {
  onBegin(_, suite) {
    this.suite = suite;
  }

  onEnd() {
    const tests = this.suite.allTests().map(({ title, results }) => ({
      title,
      errors: results.flatMap(({ errors }) => errors.map(({ message }) => message)).join('\n'),
      attached: results.flatMap(({ attachments }) => attachments.map(({ name }) => name)),
      stepFiles: results.flatMap(({ steps }) =>
        steps.flatMap((step) => (step.title === 'Prepare' ? step.location.file : [])),
      ),
    }));
    writeFileSync('tests.json', JSON.stringify(tests));
  }
}

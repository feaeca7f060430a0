export default class ProgressReporter {
  constructor(options: { readonly report: string });
  onTestRunStart(files: readonly unknown[]): void;
  onTestModuleEnd(file: unknown): void;
  onBegin(config: unknown, suite: { allTests(): readonly unknown[] }): void;
  onTestEnd(test: unknown): void;
}

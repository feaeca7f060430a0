export function printLine(line: string): void;
export function showProgress<T>(name: string, run: Promise<T>): Promise<T>;

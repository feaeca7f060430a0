/** A path as a value in `zoo.cfg`, where a single backslash is dropped. Every path on Windows has some. */
export const configPath = (path: string): string => path.replaceAll('\\', '\\\\');

export function resolveCommand(name: string, args: readonly string[]): [string, string[]];

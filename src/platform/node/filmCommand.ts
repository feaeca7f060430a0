/** The command that plays a film, ready to paste into a shell. */

export function filmCommand(file: string, platform: string = process.platform): string {
  return `npx --no-install tabkeeper show ${quotePath(file, platform)}`;
}

function quotePath(path: string, platform: string): string {
  // cmd.exe knows only double quotes, which a Windows path cannot contain.
  if (platform === 'win32') return /^[\w.:/\\-]+$/.test(path) ? path : `"${path}"`;
  return /^[\w./-]+$/.test(path) ? path : `'${path.replaceAll("'", String.raw`'\''`)}'`;
}

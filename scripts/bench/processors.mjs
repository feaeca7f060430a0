/** Finds the benchmark's processes. Linux only. */
import { readdirSync, readFileSync } from 'node:fs';

/** The ids of this process and all its descendants. */
export function descendantPids() {
  const children = new Map();
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    const parent = parentOf(pid);
    children.set(parent, [...(children.get(parent) ?? []), pid]);
  }
  const withAll = (pid) => [pid, ...(children.get(pid) ?? []).flatMap(withAll)];
  return withAll(String(process.pid));
}

function parentOf(pid) {
  try {
    // The process name, in parentheses, can contain any character.
    const fields = readFileSync(`/proc/${pid}/stat`, 'latin1')
      .replace(/^.*\) /s, '')
      .split(' ');
    return fields[1];
  } catch {
    return null;
  }
}

/** Tells a process from a later one with the same pid, on systems without /proc. */

import { spawnSync } from 'node:child_process';
import { uptime } from 'node:os';
import { wallNow } from './realTimers.ts';

/** Ages come in whole seconds. */
const TOLERANCE_MS = 2_000;
const QUERY_TIMEOUT_MS = 10_000;
/** `[[days-]hours:]minutes:seconds` */
const ELAPSED = /(?:(?:(\d+)-)?(\d+):)?(\d+):(\d+)/;

/** Whether an existing process already ran at that time. If its age is unavailable, it counts as old as the system. */
export function hasRunSince(pid: number, sinceMs: number): boolean {
  const nowMs = wallNow();
  const answer = queryProcess(pid);
  const isZombie = answer.startsWith('Z');
  const ageSeconds = parseElapsedSeconds(answer) ?? uptime();
  return !isZombie && nowMs - ageSeconds * 1000 <= sinceMs + TOLERANCE_MS;
}

function queryProcess(pid: number): string {
  const script = String.raw`((Get-Date).ToUniversalTime() - (Get-CimInstance Win32_Process -Filter ProcessId=${pid}).CreationDate.ToUniversalTime()).ToString('d\-hh\:mm\:ss')`;
  const options = { encoding: 'utf8', timeout: QUERY_TIMEOUT_MS, windowsHide: true } as const;
  const { status, stdout } =
    process.platform === 'win32'
      ? spawnSync('powershell.exe', ['-NoProfile', '-Command', script], options)
      : spawnSync('ps', ['-o', 'stat=', '-o', 'etime=', '-p', String(pid)], options);
  return status === 0 ? stdout.trim() : '';
}

function parseElapsedSeconds(text: string): number | null {
  const [, days = 0, hours = 0, minutes, seconds] = ELAPSED.exec(text) ?? [];
  if (seconds === undefined) return null;
  return ((Number(days) * 24 + Number(hours)) * 60 + Number(minutes)) * 60 + Number(seconds);
}

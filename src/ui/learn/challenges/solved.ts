/** Which challenges were solved in this browser, and with how few faults. */

import { mayKeepData } from '../../util/siteData.ts';

const KEY = 'tabkeeper.challenges';

/** By the challenge's id. */
export function solvedChallenges(): ReadonlyMap<string, number> {
  const stored = mayKeepData() ? localStorage.getItem(KEY) : null;
  const entries = (stored ?? '').split(' ').map((entry) => entry.split(':'));
  return new Map(entries.map(([id = '', count]) => [id, Number(count)]));
}

export function rememberSolved(id: string, faultCount: number): void {
  const solved = solvedChallenges();
  if (!mayKeepData() || (solved.get(id) ?? Infinity) <= faultCount) return;
  const all = [...new Map(solved).set(id, faultCount)].filter(([known]) => known !== '');
  localStorage.setItem(KEY, all.map((entry) => entry.join(':')).join(' '));
}

/** The data of an ensemble as a zip file that the lab can open. */

import type { ImportedData } from '../../../inspect/runs/importData.ts';

export interface LabFile extends Omit<ImportedData, 'pieces'> {
  readonly content: Blob;
}

/** A directory that may be a server or a backup. */
export interface LabChoice {
  readonly index: number;
  readonly name: string;
  readonly isCertain: boolean;
}

export function toLabFile(data: ImportedData | null): LabFile | null {
  if (data === null) return null;
  const { pieces, ...rest } = data;
  return { ...rest, content: new Blob([...pieces], { type: 'application/zip' }) };
}

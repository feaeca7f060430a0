/** The data of an ensemble as a zip file that the lab can open. */

import type { ImportedData } from '../../../inspect/runs/importData.ts';

export interface LabFile extends Omit<ImportedData, 'pieces'> {
  readonly content: Blob;
}

export function toLabFile(data: ImportedData | null): LabFile | null {
  if (data === null) return null;
  const { pieces, ...rest } = data;
  return { ...rest, content: new Blob([...pieces], { type: 'application/zip' }) };
}

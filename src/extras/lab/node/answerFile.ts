/** Reads the file of `tabkeeper mark` as text, and names the kinds of file that a form's export gives in place of text. */

import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { decoderFor } from '../../../inspect/textDecoder.ts';
import { decodeTextFile } from '../../../platform/node/textFile.ts';

const ZIP_MAGIC = 'PK\x03\x04';
const OLD_EXCEL_MAGIC = '\xd0\xcf\x11\xe0';
/** Workbooks of Excel, LibreOffice and Numbers are zips that have one of these. */
const IN_WORKBOOK = ['xl/workbook.', 'opendocument.spreadsheet', 'Index/Document.iwa'];

/** @throws Error with a message for the user */
export function readAnswerFile(file: string): {
  readonly text: string;
  readonly isLatin1: boolean;
} {
  const bytes = readFileSync(file);
  const magic = bytes.toString('latin1', 0, ZIP_MAGIC.length);
  const isZip = magic === ZIP_MAGIC;
  if (magic === OLD_EXCEL_MAGIC || (isZip && IN_WORKBOOK.some((name) => bytes.includes(name))))
    throw new Error(`${file} is a workbook. Save it as “CSV UTF-8”, and mark that file.`);
  if (isZip) throw new Error(`${file} is a zip. Unpack it, and mark the CSV file in it.`);
  const isLatin1 = decoderFor(bytes).encoding === 'utf-8' && !isUtf8(bytes);
  return { text: decodeTextFile(file, bytes), isLatin1 };
}

/** Writes JSON in the layout of ZooKeeper's AdminServer, with 64-bit numbers exact. */

import { JavaDouble } from '../server/textFormat.ts';

export type Json = null | boolean | number | bigint | string | JavaDouble | JsonArray | JsonObject;
type JsonArray = readonly Json[];
export interface JsonObject {
  readonly [key: string]: Json;
}

const isArray = (value: Json): value is JsonArray => Array.isArray(value);

/** Uses Jackson's spacing, because scripts search the text for lines such as `"error" : null`. */
export function formatJson(value: Json, indent = ''): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (value === null || typeof value !== 'object' || value instanceof JavaDouble) {
    return String(value);
  }
  if (isArray(value)) {
    if (value.length === 0) return '[ ]';
    return `[ ${value.map((item) => formatJson(item, indent)).join(', ')} ]`;
  }
  const inner = `${indent}  `;
  const fields = Object.entries(value).map(
    ([key, field]) => `${inner}${JSON.stringify(key)} : ${formatJson(field, inner)}`,
  );
  return fields.length === 0 ? '{ }' : `{\n${fields.join(',\n')}\n${indent}}`;
}

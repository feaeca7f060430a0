/**
 * The format in which many relayed links share one signalling connection. A message starts with {@link SHARED_RELAY} in
 * place of a connection number. Records follow: a kind (1 byte), the link's id (32), a length (2) and that many bytes. Pure.
 */

/** No connection has this number. */
export const SHARED_RELAY = 0xffff_ffff;
const ADDRESS_BYTES = 4;
const ID_BYTES = 32;
const HEADER_BYTES = 1 + ID_BYTES + 2;
/** Maximum size of one message. It is a quarter of what the room server accepts by default. */
const MAX_MESSAGE_BYTES = 16 * 1024;
export const MAX_RECORD_BYTES = MAX_MESSAGE_BYTES - ADDRESS_BYTES - HEADER_BYTES;

/**
 * Each end sends `open`, and receives `open` once both ends have sent it. A frame consists of any
 * number of `part` records followed by a `last` record.
 */
const KINDS = ['open', 'part', 'last', 'close'] as const;

export interface SharedRecord {
  readonly kind: (typeof KINDS)[number];
  readonly link: string;
  readonly bytes?: Uint8Array;
}

const sizeOf = ({ bytes }: SharedRecord): number => HEADER_BYTES + (bytes?.length ?? 0);

/** Packs the records into as few messages as their order allows. */
export function encodeRecords(
  records: readonly SharedRecord[],
): readonly Uint8Array<ArrayBuffer>[] {
  const batches: { records: SharedRecord[]; bytes: number }[] = [];
  for (const record of records) {
    let batch = batches.at(-1);
    if (batch === undefined || batch.bytes + sizeOf(record) > MAX_MESSAGE_BYTES) {
      batch = { records: [], bytes: ADDRESS_BYTES };
      batches.push(batch);
    }
    batch.records.push(record);
    batch.bytes += sizeOf(record);
  }
  return batches.map((batch) => {
    const message = new Uint8Array(batch.bytes);
    const view = new DataView(message.buffer);
    view.setUint32(0, SHARED_RELAY);
    let at = ADDRESS_BYTES;
    for (const { kind, link, bytes = [] } of batch.records) {
      message[at] = KINDS.indexOf(kind);
      for (let index = 0; index < ID_BYTES; index++)
        message[at + 1 + index] = link.charCodeAt(index);
      view.setUint16(at + 1 + ID_BYTES, bytes.length);
      message.set(bytes, at + HEADER_BYTES);
      at += HEADER_BYTES + bytes.length;
    }
    return message;
  });
}

/** Returns null if the message is malformed. */
export function decodeRecords(message: Uint8Array): readonly Required<SharedRecord>[] | null {
  const view = new DataView(message.buffer, message.byteOffset, message.length);
  const records: Required<SharedRecord>[] = [];
  for (let at = ADDRESS_BYTES; at < message.length;) {
    const start = at + HEADER_BYTES;
    const kind = KINDS[view.getUint8(at)];
    if (kind === undefined || start > message.length) return null;
    const link = String.fromCharCode(...message.subarray(at + 1, at + 1 + ID_BYTES));
    at = start + view.getUint16(start - 2);
    if (at > message.length) return null;
    records.push({ kind, link, bytes: message.subarray(start, at) });
  }
  return records;
}

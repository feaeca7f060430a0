/**
 * Slab allocator for small byte arrays. Most records are so short that allocating and collecting an
 * `ArrayBuffer` for each would dominate their cost, and a server creates several records per write.
 */

/**
 * Slabs are small because one long-lived array (such as the last proposal in the committed log)
 * keeps its entire slab in memory.
 */
const SLAB_BYTES = 64 * 1024;
/** Larger arrays get their own buffer. */
export const MAX_POOLED_BYTES = SLAB_BYTES / 8;

let slab = new ArrayBuffer(SLAB_BYTES);
let used = 0;

/** Returns `length` zeroed bytes owned by the caller. The underlying `buffer` may be shared. */
export function allocateBytes(length: number): Uint8Array {
  if (length > MAX_POOLED_BYTES) return new Uint8Array(length);
  if (used + length > SLAB_BYTES) {
    slab = new ArrayBuffer(SLAB_BYTES);
    used = 0;
  }
  const bytes = new Uint8Array(slab, used, length);
  used += length;
  return bytes;
}

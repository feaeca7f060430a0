/**
 * Decrypts RC2 in CBC mode (RFC 2268). OpenSSL 1.1, cert-manager and older JDKs encrypt the certificates in a
 * PKCS12 file with it, and Node has it only with `--openssl-legacy-provider`.
 */

const BLOCK_BYTES = 8;
const EXPANDED_KEY_BYTES = 128;
/** The index of each word and its rotation, in the order of decryption. */
const WORDS = [
  [3, 5],
  [2, 3],
  [1, 2],
  [0, 1],
] as const;

const PITABLE = Buffer.from(
  'd978f9c419ddb5ed28e9fd794aa0d89dc67e37832b76538e624c6488448bfba2' +
    '179a59f587b34f1361456d8d09817d32bd8f40eb86b77b0bf09521225c6b4e82' +
    '54d66593ce60b21c7356c014a78cf1dc1275ca1f3bbee4d1423dd430a33cb626' +
    '6fbf0eda4669075727f21d9bbc944303f811c7f690ef3ee706c3d52fc8661ed7' +
    '08e8eade8052eef784aa72ac354d6a2a961ad2715a1549744b9fd05e0418a4ec' +
    'c2e0416e0f51cbcc2491af50a1f47039997c3a8523b8b47afc02365b25559731' +
    '2d5dfa98e38a92ae05df2910676cbac9d300e6cfe19ea82c6316013f58e289a9' +
    '0d38341bab33ffb0bb480c5fb9b1cd2ec5f3db47e5a59c770aa62068fe7fc1ad',
  'hex',
);

/** The effective key length is that of `key`. The padding is not removed. */
export function decryptRc2(key: Buffer, iv: Buffer, data: Buffer): Buffer {
  const expanded = expandKey(key);
  const plain = Buffer.from(data);
  for (let at = 0; at < plain.length; at += BLOCK_BYTES) {
    decryptBlock(expanded, plain.subarray(at, at + BLOCK_BYTES));
  }
  const previous = Buffer.concat([iv, data]);
  return Buffer.from(plain.map((byte, at) => byte ^ previous.readUInt8(at)));
}

function expandKey(key: Buffer): Buffer {
  const bytes = Buffer.concat([key], EXPANDED_KEY_BYTES);
  const byte = (at: number): number => bytes.readUInt8(at);
  for (let at = key.length; at < bytes.length; at++) {
    bytes[at] = PITABLE.readUInt8((byte(at - 1) + byte(at - key.length)) & 0xff);
  }
  const last = bytes.length - key.length;
  bytes[last] = PITABLE.readUInt8(byte(last));
  for (let at = last - 1; at >= 0; at--) {
    bytes[at] = PITABLE.readUInt8(byte(at + 1) ^ byte(at + key.length));
  }
  return bytes;
}

function decryptBlock(key: Buffer, block: Buffer): void {
  const keyWord = (index: number): number => key.readUInt16LE(2 * index);
  const word = (index: number): number => block.readUInt16LE(2 * (index & 3));
  const set = (index: number, value: number): number =>
    block.writeUInt16LE(value & 0xffff, 2 * index);
  for (let round = 15; round >= 0; round--) {
    for (const [i, bits] of WORDS) {
      const rotated = (word(i) >> bits) | (word(i) << (16 - bits));
      const mixed = (word(i - 1) & word(i - 2)) + (~word(i - 1) & word(i - 3));
      set(i, rotated - keyWord(4 * round + i) - mixed);
    }
    if (round !== 11 && round !== 5) continue;
    for (const [i] of WORDS) set(i, word(i) - keyWord(word(i - 1) & 63));
  }
}

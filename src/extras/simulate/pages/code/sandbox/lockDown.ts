/**
 * Removes every global of the Worker that is not plain computation. The frame already blocks storage and the network;
 * this is a second barrier, and it gives the visitor a clear error in place of a failed request.
 */

const ALLOWED = new Set(
  `globalThis self undefined NaN Infinity constructor parseFloat parseInt isFinite isNaN
  decodeURI decodeURIComponent encodeURI encodeURIComponent atob btoa structuredClone
  Object Function Boolean Symbol Number BigInt Math Date String RegExp JSON Intl Reflect Proxy Promise Iterator
  Array Map Set WeakMap WeakSet WeakRef ArrayBuffer DataView DisposableStack AsyncDisposableStack
  Int8Array Uint8Array Uint8ClampedArray Int16Array Uint16Array Int32Array Uint32Array
  Float32Array Float64Array BigInt64Array BigUint64Array
  Error AggregateError EvalError RangeError ReferenceError SuppressedError SyntaxError TypeError URIError DOMException
  TextEncoder TextDecoder AbortController AbortSignal Event EventTarget MessageChannel
  setTimeout clearTimeout setInterval clearInterval queueMicrotask reportError performance crypto console
  addEventListener removeEventListener`.split(/\s+/),
);

/** Code that calls these gets an explanation. Other globals are simply not defined. */
const EXPLAINED = [
  'fetch',
  'XMLHttpRequest',
  'WebSocket',
  'EventSource',
  'importScripts',
  'Worker',
  'BroadcastChannel',
];

export function lockDown(scope: object): void {
  let owner: object | null = scope;
  for (; owner !== null && owner !== Object.prototype; owner = Reflect.getPrototypeOf(owner)) {
    for (const name of Object.getOwnPropertyNames(owner)) {
      if (!ALLOWED.has(name)) Reflect.deleteProperty(owner, name);
    }
  }
  for (const name of EXPLAINED) {
    // This is not an arrow function, so that `new WebSocket()` throws this error and not "is not a constructor".
    Reflect.set(scope, name, function unavailable(): never {
      throw new Error(`${name} is not available: code on this page runs in a sandbox without I/O.`);
    });
  }
}

/**
 * A slow disk for chaos runs. An init script delays the start of IndexedDB write transactions in
 * the page's Workers, without the app knowing. A tab that dies during the delay loses the write, as
 * in a power failure. Without this, a killed browser keeps everything it was given.
 */

/** Init script. `holdWrites` is the source text of that function. */
export function installSlowDisk({
  holdWrites: text,
  holdMs,
}: {
  readonly holdWrites: string;
  readonly holdMs: number;
}): void {
  globalThis.Worker = class extends Worker {
    constructor(url: string | URL, options?: WorkerOptions) {
      // Imports run first, and the Worker receives no messages until both have run.
      const script = `import ${JSON.stringify(new URL(url, location.href).href)};\n(${text})(${holdMs});`;
      super(URL.createObjectURL(new Blob([script], { type: 'text/javascript' })), options);
    }
  };
}

/** Runs in a page. From now on, no Worker of this profile starts another write. */
export function stallDisks(): void {
  new BroadcastChannel('stall disks').postMessage(null);
}

/**
 * Runs in a Worker. From now on, each write transaction starts, and fires its events, `holdMs`
 * late. Code that makes several must wait for each before starting the next.
 */
export function holdWrites(holdMs: number): void {
  type Begin = (
    this: IDBDatabase,
    stores: string | Iterable<string>,
    mode?: IDBTransactionMode,
    options?: IDBTransactionOptions,
  ) => IDBTransaction;
  interface Asked {
    result: unknown;
    error: unknown;
    onsuccess: (() => void) | null;
    onerror: (() => void) | null;
  }

  let isStalled = false;
  // In a unit test, an open channel would keep Node running.
  if ('WorkerGlobalScope' in globalThis) {
    new BroadcastChannel('stall disks').onmessage = () => (isStalled = true);
  }

  const { prototype } = IDBDatabase;
  const begin = Reflect.get(prototype, 'transaction') as Begin;
  prototype.transaction = function (this: IDBDatabase, stores, mode, options): IDBTransaction {
    if (mode !== 'readwrite') return begin.call(this, stores, mode, options);
    return held(() => begin.call(this, stores, mode, options)) as IDBTransaction;
  };

  /** A stand-in for a single-store write transaction, which starts the real one later. */
  function held(beginNow: () => IDBTransaction): unknown {
    let real: IDBTransaction | null = null;
    const waiting: ((transaction: IDBTransaction) => void)[] = [];
    const reported = {
      error: null as unknown,
      oncomplete: null as (() => void) | null,
      onabort: null as (() => void) | null,
      onerror: null as (() => void) | null,
      objectStore: (name: string) => store(name),
      addEventListener: (type: string, listener: () => void) =>
        soon((transaction) => transaction.addEventListener(type, listener)),
      commit: () => soon((transaction) => transaction.commit()),
      abort: () => soon((transaction) => transaction.abort()),
    };
    setTimeout(() => {
      if (isStalled) return;
      try {
        real = beginNow();
      } catch (error) {
        reported.error = error;
        reported.onabort?.();
        return;
      }
      const transaction = real;
      transaction.oncomplete = () => reported.oncomplete?.();
      transaction.onabort = () => {
        reported.error = transaction.error;
        reported.onabort?.();
      };
      for (const call of waiting) call(transaction);
    }, holdMs);
    return reported;

    function soon(call: (transaction: IDBTransaction) => void): void {
      if (real === null) waiting.push(call);
      else call(real);
    }

    function store(name: string): unknown {
      return {
        transaction: reported,
        get: (key: IDBValidKey) => ask(name, (records) => records.get(key)),
        getAllKeys: (range: IDBKeyRange) => ask(name, (records) => records.getAllKeys(range)),
        delete: (key: IDBValidKey | IDBKeyRange) => ask(name, (records) => records.delete(key)),
        put: (value: unknown, key: IDBValidKey) => {
          const copy: unknown = structuredClone(value);
          return ask(name, (records) => records.put(copy, key));
        },
      };
    }

    function ask<T>(name: string, call: (records: IDBObjectStore) => IDBRequest<T>): Asked {
      const asked: Asked = { result: undefined, error: null, onsuccess: null, onerror: null };
      soon((transaction) => {
        const request = call(transaction.objectStore(name));
        request.onsuccess = () => {
          asked.result = request.result;
          asked.onsuccess?.();
        };
        request.onerror = () => {
          asked.error = request.error;
          asked.onerror?.();
        };
      });
      return asked;
    }
  }
}

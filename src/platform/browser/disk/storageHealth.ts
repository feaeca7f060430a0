/** Watches the use of IndexedDB in this page or Worker: reports stalls and losses, and ends it when the page is left. */

/** `lost`: WebKit has lost its storage process, and every request fails until the page is reloaded. */
export type StorageHealth = 'answering' | 'stalled' | 'lost';
type Scope = 'own' | 'worker';

const STALL_MS = 7_000;

interface Wait {
  readonly databaseName: string;
  readonly timer: ReturnType<typeof setTimeout>;
  isStalled: boolean;
}

const waits = new Set<Wait>();
const transactions = new Set<IDBTransaction>();
const health: Record<Scope, StorageHealth> = { own: 'answering', worker: 'answering' };
let listener: ((health: StorageHealth) => void) | null = null;
let isAbandoned = false;

/** Sets the only listener. It gets the worse of this scope's health and that of the server's Worker. */
export function onStorageHealth(changed: (health: StorageHealth) => void): void {
  listener = changed;
}

export function reportStorageHealth(scope: Scope, now: StorageHealth): void {
  if (health[scope] === now) return;
  health[scope] = now;
  listener?.(health.own === 'answering' || health.worker === 'lost' ? health.worker : health.own);
}

/**
 * `deleted`: the browser found the site's databases damaged, and has deleted them all. `unreadable`: it has lost the
 * file of a large value.
 */
type StorageDamage = 'deleted' | 'unreadable';

const damageListeners = new Map<StorageDamage, () => void>();

/** Sets the only listener for that kind of damage. */
export function onStorageDamage(damage: StorageDamage, found: () => void): void {
  damageListeners.set(damage, found);
}

export const reportStorageDamage = (damage: StorageDamage): void => damageListeners.get(damage)?.();

function reportWaits(): void {
  reportStorageHealth(
    'own',
    [...waits].some(({ isStalled }) => isStalled) ? 'stalled' : 'answering',
  );
}

/** Reports a stall while `answer` is overdue. */
export async function watchWait<T>(databaseName: string, answer: Promise<T>): Promise<T> {
  const timer = setTimeout(() => {
    wait.isStalled = true;
    reportWaits();
  }, STALL_MS);
  const wait: Wait = { databaseName, timer, isStalled: false };
  waits.add(wait);
  try {
    return await answer;
  } finally {
    // Chromium never answers some requests made during a deletion, so an answer also ends the earlier waits.
    for (const earlier of waits) {
      if (!waits.has(wait)) break;
      if (earlier.databaseName !== databaseName) continue;
      clearTimeout(earlier.timer);
      waits.delete(earlier);
    }
    reportWaits();
  }
}

export function trackTransaction(transaction: IDBTransaction): void {
  transactions.add(transaction);
  for (const end of ['complete', 'abort']) {
    transaction.addEventListener(end, () => transactions.delete(transaction));
  }
}

export const isStorageAbandoned = (): boolean => isAbandoned;

/**
 * Aborts the open transactions, and starts no more. WebKit keeps those of a page in the back-forward cache open, where
 * they block every later write to their database.
 */
export function abandonStorage(): void {
  isAbandoned = true;
  for (const transaction of transactions) {
    try {
      transaction.abort();
    } catch (error) {
      // It is already committing, and so ends by itself.
      if (!(error instanceof DOMException && error.name === 'InvalidStateError')) throw error;
    }
  }
}

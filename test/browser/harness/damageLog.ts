/** Damages a stored transaction log, as a failing disk would. */

import type { Page } from '@playwright/test';

/** Flips one bit of `text` in the log of the only server in this page's browser. The running server does not notice. */
export function damageLog(page: Page, text: string): Promise<void> {
  return page.evaluate(async (text) => {
    const answer = <T>(request: IDBRequest<T>) =>
      new Promise<T>((resolve, reject) => {
        request.onsuccess = () => resolve(request.result);
        request.onerror = () => reject(request.error);
      });
    const { name = '' } =
      (await indexedDB.databases()).find(({ name }) => name?.includes('/')) ?? {};
    const database = await answer(indexedDB.open(name));
    const transaction = database.transaction(database.objectStoreNames, 'readwrite');
    const records = transaction.objectStore(database.objectStoreNames[0] ?? '');
    const logs = IDBKeyRange.bound(['log.'], ['log/']);
    const keys = await answer(records.getAllKeys(logs));
    const values: Uint8Array[] = await answer(records.getAll(logs));
    const offsets = values.map((bytes) => new TextDecoder('latin1').decode(bytes).indexOf(text));
    const index = offsets.findIndex((offset) => offset >= 0);
    const [bytes, offset] = [values[index], offsets[index]];
    if (bytes === undefined || offset === undefined) throw new Error(`No log has ${text}.`);
    await answer(records.put(bytes.with(offset, (bytes[offset] ?? 0) ^ 1), keys[index]));
    database.close();
  }, text);
}

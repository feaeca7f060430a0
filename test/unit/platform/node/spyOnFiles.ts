import promises from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { beforeEach, vi } from 'vitest';

/** Spies on these functions in each test. Not `vi.mock`: test files share their modules, so later files would get the mocks. */
export function spyOnFiles(...names: ('open' | 'rename' | 'stat' | 'statfs')[]): void {
  beforeEach(() => {
    const spies = names.map((name) => vi.spyOn(promises, name));
    syncBuiltinESMExports();
    return () => {
      for (const spy of spies) spy.mockRestore();
      syncBuiltinESMExports();
    };
  });
}

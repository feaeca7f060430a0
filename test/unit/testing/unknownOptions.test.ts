import { expect, onTestFinished, test, vi } from 'vitest';
import { Ensemble } from '../../../src/testing/ensemble.ts';

test('each unknown option is named in one warning, and the call still works', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const ensemble = await Ensemble.start({ servers: 2, sever: 3 } as never);
  onTestFinished(() => ensemble.close());
  const zk = await ensemble.connect({ server: 1, sesionTimeout: 1 } as never);
  for (const path of ['/a', '/b'])
    expect(await zk.create(path, '', { sequencial: true } as never)).toBe(path);
  ensemble.release(1, 2, { oneway: true } as never);
  const named = warn.mock.calls.map(([text]) => /"(.*)"/.exec(String(text))?.[1]);
  expect(named).toEqual(['sever', 'sesionTimeout', 'sequencial', 'oneway']);
});

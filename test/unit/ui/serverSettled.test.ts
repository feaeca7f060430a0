import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { whenServerSettled } from '../../../src/ui/room/serverSettled.ts';

/** A tab's server as the page sees it, and whether its live views have been requested. */
function openPage({ isAlone }: { isAlone: boolean }) {
  const listeners = new Set<() => void>();
  const server = {
    isAlone,
    isSettling: false,
    serving: false,
    status: () => ({ serving: server.serving }),
    onChange: (listener: () => void) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
  const page = { loads: false, listeners };
  void whenServerSettled(server).then(() => (page.loads = true));
  const serve = () => {
    server.serving = true;
    for (const listener of [...listeners]) listener();
  };
  return { page, server, serve };
}

describe('the live views of a room', () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  it('wait until this server is serving when the other servers are present', async () => {
    const { page, serve } = openPage({ isAlone: false });
    await vi.advanceTimersByTimeAsync(1_500);
    expect(page.loads).toBe(false);
    serve();
    await vi.advanceTimersByTimeAsync(0);
    expect(page.loads).toBe(true);
    expect(page.listeners.size).toBe(0);
  });

  it('load soon in a tab that is alone, where no server can serve yet', async () => {
    const { page } = openPage({ isAlone: true });
    await vi.advanceTimersByTimeAsync(500);
    expect(page.loads).toBe(true);
  });

  it('wait for the other tabs of this browser to serve too', async () => {
    const { page, server, serve } = openPage({ isAlone: false });
    server.isSettling = true;
    serve();
    await vi.advanceTimersByTimeAsync(3_000);
    expect(page.loads).toBe(false);
    server.isSettling = false;
    serve();
    await vi.advanceTimersByTimeAsync(0);
    expect(page.loads).toBe(true);
  });

  it('load after two seconds if no quorum appears', async () => {
    const { page } = openPage({ isAlone: false });
    await vi.advanceTimersByTimeAsync(2_000);
    expect(page.loads).toBe(true);
  });
});

/** When a link that a better one has replaced counts as dead, while sockets are still on it. */

import { describe, expect, it, vi } from 'vitest';
import type { PeerLink } from '../../../../src/room/transport/peerLink.ts';
import { ReplacedLinks } from '../../../../src/room/transport/replacedLinks.ts';

const linkWithSocket = () => ({ pipeCount: 1, close: vi.fn() }) as unknown as PeerLink;

/** Whether the old link is closed after these ticks. Each names the links on which a keep-alive came before it. */
function isClosedAfter(
  ticks: readonly (readonly ('old' | 'better')[])[],
  timeoutMs = 4_000,
): boolean {
  const links = { old: linkWithSocket(), better: linkWithSocket() };
  const replaced = new ReplacedLinks();
  replaced.add({ id: 'old', link: links.old });
  for (const heardOn of ticks) {
    for (const name of heardOn) replaced.heard(links[name]);
    replaced.closeUnusedAndDead(timeoutMs);
  }
  return vi.mocked(links.old.close).mock.calls.length > 0;
}

describe('a replaced link with a socket', () => {
  it('is closed after eight ticks in which only the better link was heard', () => {
    expect(isClosedAfter(Array(7).fill(['better']))).toBe(false);
    expect(isClosedAfter(Array(8).fill(['better']))).toBe(true);
  });

  it('outlasts a retransmission of 6.3 s between browsers, as the link in use does', () => {
    expect(isClosedAfter(Array(15).fill(['better']), 8_000)).toBe(false);
    expect(isClosedAfter(Array(16).fill(['better']), 8_000)).toBe(true);
  });

  it('stays while it is heard too', () => {
    expect(isClosedAfter(Array(100).fill(['old', 'better']))).toBe(false);
  });

  it('stays while the other tab is too busy to be heard on any link', () => {
    expect(isClosedAfter([['better'], ...Array(100).fill([])])).toBe(false);
  });

  it('stays if a stalled page reads all keep-alives of the better link first', () => {
    expect(isClosedAfter([Array(20).fill('better')])).toBe(false);
  });
});

import { expect, it, vi } from 'vitest';
import { DataChannelPipe } from '../../../../src/platform/browser/net/dataChannelPipe.ts';

it('does not blame the other side for a closed channel, which its own page may have closed', () => {
  const channel = { readyState: 'connecting', close: () => {}, onclose: () => {} };
  const closed = vi.fn();
  new DataChannelPipe(channel as unknown as RTCDataChannel, () => {}).start({
    message: () => {},
    closed,
  });
  channel.onclose();
  expect(closed).toHaveBeenCalledExactlyOnceWith('the data channel was closed');
});

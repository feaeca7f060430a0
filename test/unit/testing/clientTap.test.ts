import { expect, onTestFinished, test } from 'vitest';
import { ErrorCode, Op } from '../../../src/platform/node/client.ts';
import { Ensemble } from '../../../src/testing/ensemble.ts';

test('a multi that is rolled back gets its reply, and leaves the loss for the next write', async () => {
  const ensemble = await Ensemble.start();
  onTestFinished(() => ensemble.close());
  const zk = await ensemble.connect();
  await ensemble.loseReply();
  await expect(zk.multi([Op.create('/a'), Op.delete('/missing')])).rejects.toMatchObject({
    code: ErrorCode.NoNode,
  });
  await expect(zk.create('/b')).rejects.toMatchObject({ code: ErrorCode.ConnectionLoss });
});

/** Apache Curator with default settings. It replaces its connect string with the client addresses in `/zookeeper/config`. */

import { Ensemble } from '../../../src/testing/ensemble.ts';
import { CuratorSession, missingForCurator } from '../../interop/clients/curator/curatorSession.ts';
import { reservePorts } from '../../interop/frame/ports.ts';
import { leaderLeaves, openRoom, splitByLeader } from '../harness/ensemble.ts';
import { Program } from '../harness/program.ts';
import { expect, test } from '../harness/servers.ts';

const missing = missingForCurator();
test.beforeEach(() => {
  if (missing.length === 0) return;
  const reason = `Curator needs a JDK and Maven. Not on the PATH: ${missing.join(', ')}`;
  // The list reporter does not print why a test is skipped.
  console.log(reason);
  test.skip(true, reason);
});

let curator: CuratorSession | undefined;
test.afterEach(() => curator?.stop());

test('Curator keeps its session over a bridge when the leader’s tab is closed', async ({
  context,
  appUrl,
}, testInfo) => {
  const { url, pages } = await openRoom(context, appUrl);
  const block = await reservePorts();
  const [port = 0] = block.ports;
  const connectString = [0, 1, 2].map((index) => `127.0.0.1:${port + index}`).join(',');
  const bridge = new Program('bridge', url, '--port', String(port));
  for (const sid of [1, 2, 3]) await bridge.prints(`Server ${sid} is here.`);
  curator = await CuratorSession.start(connectString, testInfo.outputDir);
  const { session } = await curator.write();

  const { leader, others } = await splitByLeader(pages);
  await leaderLeaves(leader, others);

  expect(await curator.write()).toEqual({ session, owner: session, connectString });
  expect(await bridge.stop()).toBe(0);
  await block.release();
});

test('Curator keeps its session when the leader of an ensemble in Node crashes', async () => {
  const ensemble = await Ensemble.start({ servers: 3 });
  try {
    curator = await CuratorSession.start(ensemble.connectString, test.info().outputDir);
    const { session } = await curator.write();

    await ensemble.kill(await ensemble.leader());

    const after = await curator.write();
    expect(after).toMatchObject({ session, owner: session });
    expect(after.connectString.split(',').sort()).toEqual(ensemble.connectString.split(',').sort());
  } finally {
    await ensemble.close();
  }
});

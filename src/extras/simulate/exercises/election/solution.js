import { CreateMode, ErrorCode } from 'tabkeeper/client';
import { retry, waitForDeletion } from 'tabkeeper/recipes';

// A disconnected client cannot know whether its session is alive,
// so it leads only while it is connected. A leader that is paused
// cannot even do that; see the fencing exercise.
export default async function ({ zk, startLeading, stopLeading }) {
  const mode = CreateMode.EPHEMERAL;
  const create = () => zk.create('/leader', '', { mode });
  let isOwner = false;
  function update() {
    if (isOwner && zk.state === 'connected') startLeading();
    else stopLeading();
  }
  zk.on('state', update);
  for (;;) {
    await retry(create).catch((error) => {
      if (error.code !== ErrorCode.NodeExists) throw error;
    });
    const stat = await retry(() => zk.exists('/leader'));
    isOwner = stat?.ephemeralOwner === zk.sessionId;
    update();
    await waitForDeletion(zk, '/leader');
    isOwner = false;
    update();
  }
}

import { connect } from 'tabkeeper/client';
import { Ensemble } from 'tabkeeper/testing';

const ensemble = await Ensemble.start({ servers: 3 });
const zk = await connect(ensemble.connectString); // or any other client
await zk.create('/greeting', 'hello');

await ensemble.kill(await ensemble.leader()); // like kill -9
await ensemble.waitForQuorum(); // the other two elect a leader
const { data } = await zk.getData('/greeting');
console.log(new TextDecoder().decode(data));

await zk.close();
await ensemble.close();

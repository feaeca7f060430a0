import { expect, onTestFinished, test } from 'vitest';
import { Ensemble } from '../../../src/testing/ensemble.ts';
import { freePorts } from '../../../src/testing/localPorts.ts';
import { PortReservations } from '../../../src/testing/portReservations.ts';

/** The first of two adjacent free ports, below the range from which the system assigns ports to other tests. */
async function adjacentPorts(first = 23_181): Promise<number> {
  const isFree = await freePorts('127.0.0.1', 2, [first, first + 1]).then(
    () => true,
    () => false,
  );
  return isFree ? first : adjacentPorts(first + 2);
}

test('servers listen on clientPort and the ports after it, and a port in use is refused', async () => {
  const clientPort = await adjacentPorts();
  const ensemble = await Ensemble.start({ servers: 2, clientPort });
  try {
    expect(ensemble.connectString).toBe(`127.0.0.1:${clientPort},127.0.0.1:${clientPort + 1}`);
    expect(await (await ensemble.connect()).create('/a')).toBe('/a');
    await expect(Ensemble.start({ clientPort })).rejects.toThrow(`cannot use port ${clientPort}`);
  } finally {
    await ensemble.close();
  }
});

test('a clientPort that leaves no port for the last server is refused', async () => {
  await expect(Ensemble.start({ servers: 3, clientPort: 65_534 })).rejects.toThrow('0 to 65533');
});

/** The client, quorum and election ports of every member. */
async function listPorts(ensemble: Ensemble): Promise<number[]> {
  const { data } = await (await ensemble.connect()).getConfig();
  return Array.from(new TextDecoder().decode(data ?? undefined).matchAll(/:(\d+)/g), ([, port]) =>
    Number(port),
  );
}

test('neither the system nor another ensemble hands out the ports of a server that is down', async () => {
  const ensemble = await Ensemble.start({ servers: 3, settings: { reconfigEnabled: true } });
  onTestFinished(() => ensemble.close());
  await ensemble.addServer();
  const ports = await listPorts(ensemble);
  expect(ports).toHaveLength(12);
  // Linux assigns ports from 32,768 on, and macOS and Windows from 49,152.
  expect(Math.max(...ports)).toBeLessThan(32_768);
  for (const server of ensemble.servers) await ensemble.kill(server);
  for (const port of ports) {
    const other = new PortReservations();
    expect(await other.reserve('127.0.0.1', 1, [], port)).not.toEqual([port]);
    await other.release();
  }
});

test('reserved ports can be reserved again after their release, and never include a fixed port', async () => {
  const ports = new PortReservations();
  onTestFinished(() => ports.release());
  const [port = 0] = await ports.reserve('127.0.0.1', 1);
  await ports.release();
  expect(await ports.reserve('127.0.0.1', 1, [], port)).toEqual([port]);
  await ports.release();
  const [fixed, other] = await ports.reserve('127.0.0.1', 2, [port], port);
  expect([fixed, other === port]).toEqual([port, false]);
});

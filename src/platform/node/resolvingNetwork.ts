/**
 * A client's network, on which one host name can stand for several servers, as in Docker Compose or Kubernetes. Node
 * alone would always connect to the first address that accepts, even if that server has no quorum.
 */

import type { LookupAddress } from 'node:dns';
import { isIP } from 'node:net';
import type { HostResolver } from '../../client/zooKeeper.ts';
import type { Timer } from '../../core/ports/clock.ts';
import type { Address, Connection, ConnectionHandler, Port } from '../../core/ports/network.ts';
import { HostLookups } from './hostLookups.ts';
import { nodeClock, nodeRandom } from './nodeClock.ts';
import { splitAddress, TcpNetwork } from './tcpNetwork.ts';

/** The IP addresses of each target. A target is written `zk:2181 (10.0.0.2)`, or `zk:2181` if it is the only one. */
type Targets = ReadonlyMap<Address, readonly LookupAddress[]>;

export class ResolvingNetwork extends TcpNetwork implements HostResolver {
  /** A client reports a name that is gone, and tries its other servers. */
  protected override readonly lookups = new HostLookups('connect', { keepsLastGood: false });
  readonly #resolved = new Map<Address, Targets>();
  /** Makes each client start at a random server. */
  readonly #rotation = nodeRandom.uint32();

  targetsOf(address: Address): readonly Address[] {
    return [...(this.#resolved.get(address)?.keys() ?? [address])];
  }

  resolve(
    address: Address,
    timeoutMs: number,
    done: (failure: string | null) => void,
  ): Timer | null {
    const { host } = splitAddress(address);
    if (isIP(host) !== 0) return null;
    let isWanted = true;
    const deadline = nodeClock.after(timeoutMs, () => finish('its name was not resolved in time'));
    const cancel = (): void => {
      isWanted = false;
      deadline.cancel();
    };
    const finish = (failure: string | null): void => {
      cancel();
      done(failure);
    };
    this.lookups.lookUp(host, (error, records) => {
      if (!isWanted) return;
      if (error !== null || records.length === 0) this.#resolved.delete(address);
      else this.#resolved.set(address, this.#toTargets(address, records));
      finish(error?.message ?? null);
    });
    return { cancel };
  }

  override connect(target: Address, kind: Port, handler: ConnectionHandler): Connection {
    const [address = target] = target.split(' ');
    return super.connect(address, kind, handler, this.#resolved.get(address)?.get(target));
  }

  /**
   * A name such as `localhost` has an IPv4 and an IPv6 address for one server, which may listen on only one. So a target
   * has up to one address of each family, and Node tries both. They are sorted, since DNS servers vary their order.
   */
  #toTargets(address: Address, records: readonly LookupAddress[]): Targets {
    const sorted = [...new Map(records.map((record) => [record.address, record])).values()].sort(
      (one, other) => one.address.localeCompare(other.address),
    );
    const families = [...new Set(records.map(({ family }) => family))].map((family) =>
      sorted.filter((record) => record.family === family),
    );
    const count = Math.max(...families.map(({ length }) => length));
    return new Map(
      Array.from({ length: count }, (_, index) => {
        const ips = families.flatMap((family) => family[(index + this.#rotation) % count] ?? []);
        const list = ips.map((ip) => ip.address).join(' or ');
        return [count === 1 ? address : `${address} (${list})`, ips];
      }),
    );
  }
}

/** Lists this machine's network addresses, starting with the one that a phone nearby most likely reaches. */

import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os';
import type { LanAddress } from '../room/membership/signalling/sharingMessages.ts';

type InterfaceInfo = Pick<NetworkInterfaceInfo, 'address' | 'family' | 'internal' | 'mac'>;

/** The interfaces of containers, virtual machines and VPNs on Linux, macOS and Windows. */
const VIRTUAL_NAME =
  /^(docker|br-|bridge|veth|virbr|vbox|vmnet|vnic|lx[cd]|incus|podman|cni|flannel|u?tun|tap|wg|ppp|ipsec|zt|feth)|tailscale|zerotier|vpn|virtual|vmware|wireguard/i;
/** Tunnels have no MAC address. VirtualBox's adapter is just "Ethernet 2" on Windows. */
const VIRTUAL_MAC = /^(00:00:00:00:00:00|0a:00:27:)/;
const WIRELESS_NAME = /^(wl|wi-?fi|en0$)/i;
const PRIVATE = /^(192\.168|10|172\.(1[6-9]|2\d|3[01]))\./;
/** An interface gives itself such an address when it finds no DHCP server. */
const LINK_LOCAL = /^169\.254\./;

export function listLanAddresses(
  interfaces: NodeJS.Dict<readonly InterfaceInfo[]> = networkInterfaces(),
): readonly LanAddress[] {
  return Object.entries(interfaces)
    .flatMap(([name, infos = []]) => infos.map((info) => ({ ...info, name })))
    .filter(({ family, internal }) => family === 'IPv4' && !internal)
    .sort((one, other) => rank(one) - rank(other))
    .map(({ address, name }) => ({ address, name }));
}

/** Lower is likelier. The default route is no help, because a VPN takes it over. */
function rank({ name, address, mac }: InterfaceInfo & LanAddress): number {
  if (LINK_LOCAL.test(address)) return 4;
  if (VIRTUAL_NAME.test(name) || VIRTUAL_MAC.test(mac)) return 3;
  if (WIRELESS_NAME.test(name)) return 0;
  return PRIVATE.test(address) ? 1 : 2;
}

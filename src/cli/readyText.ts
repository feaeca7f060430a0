/** The room server's messages when it is ready, with the link to open. Pure. */

/**
 * Formats the startup message. `network` lists the URLs for other machines, or is null if listening on loopback only.
 */
export function readyText(localUrl: string, network: readonly string[] | null): string {
  if (network === null) return `${READY_PREFIX}:\n\n${formatLinks([localUrl])}`;
  if (network.length === 0) {
    return `${READY_PREFIX}:\n\n${formatLinks([localUrl])}\nThis machine is not on a network, so other machines cannot open it.\n`;
  }
  return `${READY_PREFIX}, here and on the other machines:\n\n${formatLinks(network)}${network.length > 1 ? NETWORK_HINT : ''}
${localUrl} works too, but only on this machine. Its invite links use the network address.\n`;
}

export const publicUrlText = (url: string, isCodespace: boolean): string =>
  isCodespace
    ? `Invite links use this codespace’s address, ${url}\nTo let guests in, set the port’s visibility to Public in the Ports tab.\n`
    : `Invite links use the public address ${url}\n`;

const READY_PREFIX = 'Tabkeeper is ready. Open this link';
const NETWORK_HINT = '\nUse the link for the network that the other machines are on.\n';

const formatLinks = (links: readonly string[]): string =>
  links.map((link) => `  ${link}\n`).join('');

/**
 * The usual hosts that Chromium counts as local. A public page needs the user's permission to connect to them
 * (https://wicg.github.io/local-network-access/).
 */

const LOCAL_NAME = /(^|\.)localhost$|\.local$/;
const IPV4 = /^[\d.]+$/;
/** Loopback, private (RFC 1918), link-local, and shared (100.64.0.0/10). */
const LOCAL_IPV4 =
  /^(127|10|172\.(1[6-9]|2\d|3[01])|192\.168|169\.254|100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7]))\./;
/** Loopback, unique local (fc00::/7) and link-local (fe80::/10). */
const LOCAL_IPV6 = /^\[(::1\]|f[cd][\da-f]{2}:|fe[89ab][\da-f]:)/;

/** Takes `URL.hostname`. Other names count as public, because a page cannot resolve them. */
export const isLocalHost = (hostname: string): boolean =>
  IPV4.test(hostname)
    ? LOCAL_IPV4.test(hostname)
    : LOCAL_NAME.test(hostname) || LOCAL_IPV6.test(hostname);

export const isLoopback = (hostname: string): boolean =>
  /^(localhost|.+\.localhost|127(\.\d+){3}|\[::1\])$/.test(hostname);

/** Cloudflare gives each quick tunnel a new name, so a link with such a host dies when its tunnel ends. */
export const isQuickTunnelHost = (hostname: string): boolean =>
  hostname.endsWith('.trycloudflare.com');

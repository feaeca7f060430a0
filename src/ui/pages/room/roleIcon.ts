/** Shows a server's id and role in the title and the icon of its browser tab. */

import type { ServerState } from '../../../core/wire/serverStates.ts';
import { HALT_LABELS, ROLES } from '../../base/design/roles.ts';
import type { OwnServer } from './ownServer.ts';

/** Such as "Server 2: Follower", or "Viewer". */
export const formatTitle = ({ status, role, halt }: OwnServer): string =>
  status.state === null
    ? 'Viewer'
    : `Server ${status.sid}: ${role === null ? HALT_LABELS[halt ?? 'stopped'] : ROLES[role].label}`;

/** `state` is null for a stopped server. */
export function showRoleIcon(sid: number, state: ServerState | null): void {
  const link = document.querySelector<HTMLLinkElement>('link[rel=icon]');
  if (link === null) return;
  const color = state === null ? '--text-muted' : ROLES[state].color;
  const ink = resolveColor(color);
  const fill = resolveColor(state === null ? '--surface-muted' : `${color}-soft`);
  // The leader is filled, so that it stands out in a row of tabs whatever the colours.
  const [back, front] = state === 'LEADING' ? [ink, fill] : [fill, ink];
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32"><rect x="1.5" y="1.5" width="29" height="29" rx="8" fill="${back}" stroke="${ink}" stroke-width="3"/><text x="16" y="23" text-anchor="middle" font-family="system-ui,sans-serif" font-size="20" font-weight="700" fill="${front}">${sid}</text></svg>`;
  link.href = `data:image/svg+xml,${encodeURIComponent(svg)}`;
}

/** An icon cannot read the page's custom properties. */
function resolveColor(property: string): string {
  const probe = document.createElement('span');
  probe.style.color = `var(${property})`;
  document.body.append(probe);
  const { color } = getComputedStyle(probe);
  probe.remove();
  return color;
}

/** Mounts the audience page, which is a client of the room and runs no server. */

import { mount } from 'svelte';
import { findRoomServer } from '../../../platform/browser/roomServerElsewhere.ts';
import { type LinkFlaw, parseRoomLink } from '../../../room/membership/invites/roomLink.ts';
import AudiencePage from './AudiencePage.svelte';
import { AudienceState } from './audienceState.svelte.ts';
import { loadPart } from '../../base/util/loadPart.ts';

/** Connects to the link's room. If the link is invalid, returns its flaws instead. */
export async function showAudience(href: string): Promise<readonly LinkFlaw[]> {
  const parsed = parseRoomLink(href);
  if (parsed.kind !== 'room') return parsed.kind === 'bad' ? parsed.flaws : [];
  const target = document.querySelector('#app');
  if (target === null) throw new Error('The page has no #app element.');
  document.title = 'Audience · Tabkeeper';
  const audience = new AudienceState(
    parsed.link,
    await loadPart('the site’s settings', findRoomServer),
  );
  mount(AudiencePage, { target, props: { audience } });
  return [];
}

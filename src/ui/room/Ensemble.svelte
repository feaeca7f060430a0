<!-- A list of the room's servers. Shown until the live picture has loaded, or if that fails. -->
<script lang="ts">
  import type { Member } from '../../room/membership/admin.ts';
  import { absenceOf, absenceText, linkText } from '../util/memberText.ts';
  import RoleMark from './RoleMark.svelte';

  interface Props {
    members: readonly Member[];
  }

  const { members }: Props = $props();
</script>

<section class="card" aria-labelledby="ensemble">
  <h2 id="ensemble">The ensemble</h2>
  <ul data-testid="members">
    {#each members as member (member.sid)}
      {@const state = member.presence === 'here' ? member.state : null}
      <li
        data-testid="member"
        data-sid={member.sid}
        data-state={state ?? 'ABSENT'}
        data-presence={member.presence}
      >
        <strong>Server {member.sid}</strong>
        <RoleMark {state} without={absenceText(absenceOf(member))} />
        <span class="muted">{linkText(member)}</span>
      </li>
    {/each}
  </ul>
</section>

<style>
  /* About as high as the live picture, so that little moves when that appears. */
  section {
    min-height: var(--first-screen);
  }

  ul {
    display: grid;
    gap: var(--space-3);
    margin: var(--space-3) 0 0;
    padding: 0;
    list-style: none;
  }

  li {
    display: flex;
    gap: var(--space-3);
    align-items: center;
  }
</style>

<!-- What the link allows now. It is as tall as its longest text, so that choosing a role moves nothing. -->
<script lang="ts">
  import type { InviteRole } from './inviteRoles.ts';

  interface Props {
    id: string;
    role: InviteRole;
    /** Every role that it can come to describe. */
    possibleRoles: readonly InviteRole[];
    /** Null if this tab cannot forbid editing, or has done so. */
    onforbid: (() => void) | null;
  }

  const { id, role, possibleRoles, onforbid }: Props = $props();

  const FORBID = 'Forbid editing';
</script>

<div class="small">
  <p data-testid={role.isUnsafe ? 'edit-warning' : 'link-allows'}>
    <span {id} aria-live="polite">
      <strong class={{ error: role.isUnsafe }}>{role.data}</strong>
      {role.vote}
    </span>
    {#if role.isUnsafe && onforbid !== null}
      <button class="link" onclick={onforbid}>{FORBID}</button>
    {/if}
  </p>
  <!-- Generated content, so that neither a screen reader nor a program finds these texts. -->
  {#each possibleRoles as { data, vote, isUnsafe }, index (index)}
    <p class="spacer" data-text="{data} {vote} {isUnsafe ? FORBID : ''}" aria-hidden="true"></p>
  {/each}
</div>

<style>
  div {
    display: grid;
    align-items: end;
  }

  p {
    grid-area: 1 / 1;
  }

  button {
    min-height: 0;
    line-height: inherit;
  }

  .spacer {
    visibility: hidden;
  }

  .spacer::before {
    content: attr(data-text);
    font-weight: 650;
  }
</style>

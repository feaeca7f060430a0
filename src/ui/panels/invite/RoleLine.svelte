<!--
  Describes what the invite link allows. The element is as tall as its longest text, so that
  choosing a role moves nothing.
-->
<script lang="ts">
  import type { InviteRole } from './inviteRoles.ts';

  interface Props {
    id: string;
    role: InviteRole;
    /** Every role that this component may have to describe. */
    possibleRoles: readonly InviteRole[];
  }

  const { id, role, possibleRoles }: Props = $props();
</script>

<div class="small">
  <p data-testid={role.isUnsafe ? 'edit-warning' : 'link-allows'}>
    <span {id} aria-live="polite">
      <strong class={{ error: role.isUnsafe }}>{role.data}</strong>
      {role.vote}
    </span>
  </p>
  <!--
    Invisible spacers that reserve the height of the longest text. They use CSS generated content,
    so that neither a screen reader nor a program finds their texts.
  -->
  {#each possibleRoles as { data, vote }, index (index)}
    <p class="spacer" data-text="{data} {vote}" aria-hidden="true"></p>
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

  .spacer {
    visibility: hidden;
  }

  .spacer::before {
    content: attr(data-text);
    font-weight: 650;
  }
</style>

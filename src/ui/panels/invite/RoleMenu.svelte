<!-- Chooses what the invite link allows, and says what that means. -->
<script lang="ts">
  import type { InviteRole } from './inviteRoles.ts';

  interface Props {
    roles: readonly InviteRole[];
    role: InviteRole;
    onchoose: (id: InviteRole['id']) => void;
  }

  const { roles, role, onchoose }: Props = $props();
  const uid = $props.id();
</script>

<div class="field">
  <select
    aria-label="What the link allows"
    aria-describedby={uid}
    bind:value={() => role.id, onchoose}
    data-testid="invite-role"
  >
    {#each roles as { id, label } (id)}
      <option value={id} data-testid="invite-{id}">{label}</option>
    {/each}
  </select>
  <p id={uid} class="muted small">{role.description}</p>
</div>

<style>
  select {
    font-weight: 550;
  }
</style>

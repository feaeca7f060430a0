<!-- Chooses what the invite link allows, and says what that means. Released programs check these radio buttons. -->
<script lang="ts">
  import Fold from './Fold.svelte';
  import type { InviteRole } from './inviteRoles.ts';

  interface Props {
    roles: readonly InviteRole[];
    role: InviteRole;
    /** Shows only the chosen role until it is clicked. */
    isFolded?: boolean;
    onchoose: (id: InviteRole['id']) => void;
  }

  const { roles, role, isFolded = false, onchoose }: Props = $props();
  const uid = $props.id();
</script>

{#snippet choices()}
  <fieldset class="field" aria-label="What the link allows" aria-describedby={uid}>
    {#each roles as { id, label } (id)}
      <label class="check">
        <input
          type="radio"
          name={uid}
          checked={id === role.id}
          onchange={() => onchoose(id)}
          data-testid="invite-{id}"
        />
        {label}
      </label>
    {/each}
  </fieldset>
{/snippet}

<div class="field">
  {#if isFolded}
    <Fold label={role.label} isField aria-describedby={uid} data-testid="invite-role">
      {@render choices()}
    </Fold>
  {:else}
    {@render choices()}
  {/if}
  <!-- Without its name, it would seem to describe the last choice. -->
  <p class="muted small">{role.label}: <span id={uid}>{role.description}</span></p>
</div>

<style>
  label {
    min-height: 1.5rem;
  }
</style>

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
  <p class="muted small">
    <span class="name">{role.label}:</span> <span id={uid}>{role.description}</span>
  </p>
</div>

<style>
  label {
    min-height: 1.5rem;
  }

  /* The name is needed only below the open list, where the text would seem to describe the last choice. */
  .field:has(:global([aria-expanded='false'])) .name {
    display: none;
  }
</style>

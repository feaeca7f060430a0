<!-- Chooses what the invite link allows. The roles are folded behind one line, because most hosts keep the default. -->
<script lang="ts">
  import type { InviteRole } from './inviteRoles.ts';

  interface Props {
    roles: readonly InviteRole[];
    role: InviteRole;
    /** The id of the element that describes the chosen role. */
    describedBy: string;
    onchoose: (id: InviteRole['id']) => void;
  }

  const { roles, role, describedBy, onchoose }: Props = $props();
  const uid = $props.id();
</script>

<details>
  <summary data-testid="change-role">This link is for: {role.label}</summary>
  <fieldset aria-describedby={describedBy} aria-label="What the link allows">
    {#each roles as { id, label, purpose } (id)}
      <label class="check">
        <input
          type="radio"
          name={uid}
          checked={id === role.id}
          onchange={() => onchoose(id)}
          aria-labelledby="{uid}-{id}"
          aria-describedby="{uid}-{id}-purpose"
          data-testid="invite-{id}"
        />
        <span class="texts">
          <span id="{uid}-{id}">{label}</span>
          <span id="{uid}-{id}-purpose" class="purpose muted">{purpose}</span>
        </span>
      </label>
    {/each}
  </fieldset>
</details>

<style>
  fieldset {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(13rem, 1fr));
    gap: var(--space-2);
    margin-top: var(--space-2);
  }

  label {
    min-height: 2.375rem;
    padding-inline: var(--space-3);
    border: 1px solid var(--border);
    border-radius: var(--radius);
    cursor: pointer;
  }

  .texts {
    display: grid;
    line-height: 1.15;
  }

  .purpose {
    font-size: var(--text-xs);
    font-weight: 400;
  }

  label:has(:checked) {
    border-color: var(--accent);
    background: var(--accent-soft);
  }

  /* When the roles are stacked below the QR code, they must leave the link in view. */
  @media (width < 31rem) {
    fieldset {
      gap: 0.1875rem;
    }

    label {
      min-height: 1.875rem;
    }

    .texts {
      display: flex;
      flex-wrap: wrap;
      column-gap: var(--space-2);
      align-items: baseline;
    }
  }
</style>

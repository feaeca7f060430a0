<!-- Says what to do about the blockers of an import that come from the order of its writes. -->
<script lang="ts">
  import Notice from '../../../base/design/Notice.svelte';
  import type { ImportPlan } from '../importing/importPlan.ts';

  const { plan }: { plan: ImportPlan } = $props();

  const kinds = $derived(new Set(plan.blockers.map(({ kind }) => kind)));
</script>

{#if kinds.has('exposure')}
  <Notice data-testid="import-exposures">
    ZooKeeper sets data and ACL in separate writes, and the data would be exposed in between.
    {#if plan.needsSignIn}
      Sign in as the file’s user who may read and write these znodes, or delete them first.
    {:else}
      Remove those readers under “Edit ACL”, or delete these znodes first.
    {/if}
  </Notice>
{/if}
{#if kinds.has('closedParent')}
  <Notice data-testid="import-advice">
    A new parent’s ACL forbids its children.
    {#if plan.isPublic}
      Sign in as a user who may create them, or import twice: first without “Import ACLs”, then with
      it. Between the two imports, anyone can change the new znodes.
    {:else}
      Sign in as a user who may create them. If there is none, add the permission
      <code>c</code> to the parent’s ACL in the file.
    {/if}
  </Notice>
{/if}

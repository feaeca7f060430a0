<!-- Warns that an import writes new data under an old ACL. Gives each cause once, with its paths. -->
<script lang="ts">
  import { pathText } from '../../../../events/narration/index.ts';
  import ErrorText from '../../../base/design/ErrorText.svelte';
  import type { Exposure } from '../importing/importPlan.ts';
  import LineList from '../notices/LineList.svelte';

  const { exposures }: { exposures: readonly Exposure[] } = $props();

  const REASONS: Readonly<Record<Exposure['cause'], string>> = {
    otherUser:
      'The new ACL of these znodes does not let this tab read and write them. To avoid the exposure, first sign in under “Edit ACL” as the file’s user who may do both.',
    noAccess: 'The new ACL of these znodes does not let this tab both read and write them.',
    newReaders: 'The new ACL of these znodes would show their old data to new readers.',
  };
</script>

{#if exposures.length > 0}
  <ErrorText testid="import-exposures">
    <strong>
      An old ACL exposes new data during the import and its Undo, and afterwards if either is
      interrupted.
    </strong>
    {#each Object.entries(REASONS) as [cause, reason] (cause)}
      {const matching = $derived(exposures.filter((each) => each.cause === cause))}
      {#if matching.length > 0}
        <p>{reason}</p>
        <LineList lines={matching.map(({ path }) => pathText(path))} --list-height="4.5rem" />
      {/if}
    {/each}
  </ErrorText>
{/if}

<!-- Copies an ensemble's data for the lab, says whose data is missing, and offers to open or save the copy. -->
<script lang="ts" module>
  let lastObjectUrl: string | null = null;

  /** The lab fetches the file from this page, so the URL outlives the dialog. The next copy revokes it. */
  function createLabUrl(content: Blob): string {
    if (lastObjectUrl !== null) URL.revokeObjectURL(lastObjectUrl);
    lastObjectUrl = URL.createObjectURL(content);
    return `${pageUrl('lab')}#file=${encodeURIComponent(lastObjectUrl)}`;
  }
</script>

<script lang="ts">
  import { errorMessage } from '../../../core/base/errors.ts';
  import Dialog from '../../base/design/Dialog.svelte';
  import ErrorText from '../../base/design/ErrorText.svelte';
  import { IS_ONE_FILE, pageUrl } from '../../base/util/pageUrl.ts';
  import { saveFile } from '../../base/util/saveFile.ts';
  import { sizeText } from '../../base/util/sizeText.ts';
  import type { LabChoice, LabFile } from './labFile.ts';

  interface Props {
    /** Resolves with null if the user has nothing to choose. */
    listChoices?: () => Promise<readonly LabChoice[] | null>;
    copy: (chosen: readonly number[] | null) => Promise<LabFile>;
    onclose: () => void;
  }

  const { listChoices, copy, onclose }: Props = $props();

  let choices: readonly LabChoice[] = $state.raw([]);
  let chosen: readonly number[] = $state.raw([]);
  /** Resolves with null while the user has yet to choose. */
  let copying: Promise<LabFile | null> = $state.raw(askOrCopy());

  async function askOrCopy(): Promise<LabFile | null> {
    const listed = (await listChoices?.()) ?? null;
    if (listed === null) return copy(null);
    choices = listed;
    chosen = listed.filter(({ isCertain }) => isCertain).map(({ index }) => index);
    return null;
  }

  function choose(index: number, isChosen: boolean): void {
    chosen = isChosen ? [...chosen, index] : chosen.filter((each) => each !== index);
    copying = Promise.resolve(null);
  }

  const serverList = (sids: readonly number[]): string =>
    `${sids.length === 1 ? 'server' : 'servers'} ${new Intl.ListFormat('en').format(sids.map(String))}`;
</script>

<Dialog title="Try this data in the lab" {onclose}>
  <p>The lab starts a simulated cluster from a copy. Nothing you do there changes the original.</p>
  {#if choices.length > 0}
    <fieldset class="field" data-testid="lab-choices">
      <legend>Some of these directories may be backups. Choose one for each server:</legend>
      {#each choices as { index, name } (index)}
        <label class="check">
          <input
            type="checkbox"
            bind:checked={() => chosen.includes(index), (isChosen) => choose(index, isChosen)}
          />
          <span class="mono" translate="no">{name}</span>
        </label>
      {/each}
    </fieldset>
  {/if}
  {#await copying}
    <p class="muted" role="status">Copying the data…</p>
  {:then file}
    {#if file === null}
      <div class="row actions">
        <button
          class="primary"
          disabled={chosen.length === 0}
          onclick={() => (copying = copy(chosen))}
          data-testid="copy-chosen"
        >
          Copy the data
        </button>
      </div>
    {:else}
      {const { sids, missing, content, isMembershipUnknown, mayHaveUncommitted } = $derived(file)}
      <p class="muted" role="status" data-testid="taken-data">
        Copied the data of {serverList(sids)} ({sizeText(content.size)}).
        {#if missing.length > 0}The lab starts {serverList(missing)} without data.{/if}
        {#if isMembershipUnknown === true}
          These files do not show which servers vote, so the lab may have a different number.
        {/if}
        {#if mayHaveUncommitted === true}The newest transactions may never have been committed.{/if}
        {#if IS_ONE_FILE}Save the file, then drop it on the lab.{/if}
      </p>
      <div class="row actions">
        <button onclick={() => saveFile('run.zip', content)}>Save as a file</button>
        {#if !IS_ONE_FILE}
          <a
            class="button primary"
            href={createLabUrl(content)}
            target="_blank"
            data-testid="open-in-lab"
          >
            Open the lab
          </a>
        {/if}
      </div>
    {/if}
  {:catch error}
    <ErrorText testid="not-taken">{errorMessage(error)}</ErrorText>
  {/await}
</Dialog>

<style>
  .actions {
    justify-content: end;
  }
</style>

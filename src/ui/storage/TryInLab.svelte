<!-- A button that takes the data of an ensemble into the lab. It says which servers' data is missing there. -->
<script lang="ts">
  import { onDestroy } from 'svelte';
  import { errorMessage } from '../../core/base/errors.ts';
  import { IS_ONE_FILE, pageUrl } from '../util/pageUrl.ts';
  import ErrorText from '../design/ErrorText.svelte';
  import { saveFile } from '../util/saveFile.ts';
  import { sizeText } from '../util/sizeText.ts';
  import type { LabFile } from './labFile.ts';

  interface Props {
    take: () => Promise<LabFile>;
  }

  const { take }: Props = $props();

  let taking: Promise<LabFile> | null = $state.raw(null);
  let address: string | null = null;

  /** The lab reads the file from this page, so it works as long as this page is open. */
  function addressOf(content: Blob): string {
    address ??= URL.createObjectURL(content);
    return `${pageUrl('lab')}#file=${encodeURIComponent(address)}`;
  }

  function forget(): void {
    if (address !== null) URL.revokeObjectURL(address);
    address = null;
  }

  function start(): void {
    forget();
    taking = take();
  }

  const serversText = (sids: readonly number[]): string =>
    `${sids.length === 1 ? 'server' : 'servers'} ${new Intl.ListFormat('en').format(sids.map(String))}`;

  onDestroy(forget);
</script>

<div class="row">
  <button onclick={start} data-testid="try-in-lab">Try it in the lab …</button>
  {#await taking}
    <p role="status">Copying the data …</p>
  {:then taken}
    {#if taken !== null}
      <p role="status" data-testid="taken-data">
        Copied: the data of {serversText(taken.sids)}, {sizeText(taken.content.size)}.
        {#if taken.missing.length > 0}
          Missing: the data of {serversText(taken.missing)}. In the lab
          {taken.missing.length === 1 ? 'it begins' : 'they begin'} with empty disks.
        {/if}
      </p>
      {#if !IS_ONE_FILE}
        <a href={addressOf(taken.content)} target="_blank" data-testid="open-in-lab">
          Open the lab
        </a>
      {/if}
      <button onclick={() => saveFile('run.zip', taken.content)}>Save for the lab</button>
    {/if}
  {:catch error}
    <ErrorText testid="not-taken">{errorMessage(error)}</ErrorText>
  {/await}
</div>

<!-- The button that shares what is shown. It also opens what others shared: the run in the page's address, or one that is pasted. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { prefersReducedMotion } from 'svelte/motion';
  import { errorMessage } from '../../../core/base/errors.ts';
  import { extractEncodedRun } from '../../../lab/packedText.ts';
  import type { SharedRun } from '../../../lab/sharedRun.ts';
  import type { LabState } from '../labState.svelte.ts';
  import {
    contentOfRunFile,
    fileAddressIn,
    runAsText,
    runFromAddress,
    runFromLetters,
    runFromText,
  } from './runSharing.ts';
  import ShareDialog from './ShareDialog.svelte';

  interface Props {
    lab: LabState;
    /** Whether a shared run is on its way. A phone needs a second for it. */
    isOpening?: boolean;
  }

  let { lab, isOpening = $bindable(false) }: Props = $props();

  /** The run's text while the dialog is open; otherwise null. */
  let text: Promise<string> | null = $state.raw(null);
  /** A note about the run that was opened, or why it could not be opened. */
  let told: string | null = $state(null);

  function share(): void {
    lab.cluster.playhead.pause();
    text = runAsText(lab.run, lab.position);
  }

  async function open(reading: Promise<SharedRun>): Promise<void> {
    text = null;
    told = null;
    isOpening = true;
    try {
      const { run, position, isAsWritten } = await reading;
      if (!isAsWritten) {
        told =
          'This run was made with another version of Tabkeeper, and goes another way here. What its author says about it may not be true.';
      }
      lab.cluster.playhead.pause();
      await lab.open(
        run,
        undefined,
        position === null ? null : { position, seenMs: position.timeMs },
      );
      if (position === null && !prefersReducedMotion.current) lab.cluster.playhead.play();
    } catch (error) {
      told = errorMessage(error);
    } finally {
      isOpening = false;
    }
  }

  export function openFile(file: File): void {
    void open(contentOfRunFile(file).then(runFromText));
  }

  function openAddress(): void {
    const letters = extractEncodedRun(location.hash);
    const address = fileAddressIn(location.hash);
    if (letters !== null) void open(runFromLetters(letters));
    else if (address !== null) void open(runFromAddress(address));
  }

  onMount(openAddress);
</script>

<!-- A link pasted over the address of the open page changes only the fragment. -->
<svelte:window onhashchange={openAddress} />

<button class="primary" onclick={share} data-testid="share-run">Share</button>
{#if told !== null}
  <div class="row told" role="alert">
    <p>{told}</p>
    <button onclick={() => (told = null)}>Close</button>
  </div>
{/if}
{#if text !== null}
  <ShareDialog
    {text}
    disks={lab.run.disks}
    page={location.href.replace(/#.*/, '')}
    onopen={(content) => void open(runFromText(content))}
    onclose={() => (text = null)}
  />
{/if}

<style>
  .told {
    flex-basis: 100%;
    flex-wrap: nowrap;
    justify-content: space-between;
  }
</style>

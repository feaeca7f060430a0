<!-- Opens the shown run in the lab, at the shown moment. -->
<script lang="ts">
  import { errorMessage } from '../../../../core/base/errors.ts';
  import Dialog from '../../../../ui/base/design/Dialog.svelte';
  import ErrorText from '../../../../ui/base/design/ErrorText.svelte';
  import type { LabState } from '../lab/labState.svelte.ts';
  import { runAsLink, runAsText } from '../lab/share/runSharing.ts';
  import { IS_ONE_FILE, pageUrl } from '../../../../ui/base/util/pageUrl.ts';

  interface Props {
    lab: LabState;
    isDisabled: boolean;
  }

  const { lab, isDisabled }: Props = $props();

  let error: string | null = $state(null);

  async function open(): Promise<void> {
    try {
      const text = await runAsText(lab.run, lab.position);
      location.assign(await runAsLink(text, IS_ONE_FILE ? '' : pageUrl('lab')));
    } catch (cause) {
      error = errorMessage(cause);
    }
  }
</script>

<button disabled={isDisabled} onclick={() => void open()} data-testid="open-in-lab">
  Open in the lab
</button>
{#if error !== null}
  <Dialog title="The lab could not be opened" onclose={() => (error = null)}>
    <ErrorText>{error}</ErrorText>
  </Dialog>
{/if}

<!-- The invite link, and the button that copies it. -->
<script lang="ts">
  import { errorMessage } from '../../../core/base/errors.ts';
  import { copyText } from '../../base/util/copyText.ts';

  interface Props {
    /** Null while a tunnel is on its way. */
    link: string | null;
    isPrimary: boolean;
  }

  const { link, isPrimary }: Props = $props();

  let field: HTMLInputElement;
  let copied = $state.raw({ link: '', result: '' });

  async function copy(text: string): Promise<void> {
    field.select();
    const result = await copyText(text).then(
      () => 'Copied.',
      (error: unknown) => `Copying failed (${errorMessage(error)}). Press Ctrl+C or ⌘C.`,
    );
    copied = { link: text, result };
  }
</script>

<div class="row">
  <input
    bind:this={field}
    class="grow mono"
    readonly
    value={link ?? ''}
    placeholder={link === null ? 'The link appears when the tunnel is connected.' : undefined}
    aria-label="Room link"
    translate="no"
    data-testid="room-link"
    onclick={() => field.select()}
  />
  <strong class="small" role="status">{copied.link === link ? copied.result : ''}</strong>
  <button class={{ primary: isPrimary }} disabled={link === null} onclick={() => copy(link ?? '')}>
    Copy
  </button>
</div>

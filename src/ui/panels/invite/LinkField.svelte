<!-- The invite link, and the button that copies it. -->
<script lang="ts">
  import Info from '@lucide/svelte/icons/info';
  import { errorMessage } from '../../../core/base/errors.ts';
  import { copyText } from '../../base/util/copyText.ts';

  interface Props {
    /** Null while a tunnel is opening. */
    link: string | null;
    isPrimary: boolean;
    /** Says who cannot open the link, before the room is shared. */
    limit: string | null;
  }

  const { link, isPrimary, limit }: Props = $props();
  const limitId = $props.id();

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
  <button
    class={{ primary: isPrimary }}
    disabled={link === null}
    aria-describedby={limitId}
    onclick={() => copy(link ?? '')}
  >
    Copy
  </button>
  <p id={limitId} class="small" data-testid="link-limit">
    {#if limit !== null}<Info /> {limit}{/if}
  </p>
</div>

<style>
  div {
    row-gap: var(--space-1);
  }

  /* This element always takes up a line, so that no control moves when the room is shared. */
  p {
    flex-basis: 100%;
    min-height: 1lh;
    font-weight: 600;
    text-align: end;
  }
</style>

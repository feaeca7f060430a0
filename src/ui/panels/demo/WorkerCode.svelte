<!-- The source of a worker, scrolled to where it takes the lock. -->
<script lang="ts">
  import source from '../../../room/demo/worker.ts?raw';
  import Dialog from '../../base/design/Dialog.svelte';

  const { onclose }: { onclose: () => void } = $props();

  /** The paragraph that calls `withLock`. */
  const [before, lock, after] = source.split(/((?:^ .*\r?\n)*^ .* withLock\(.*)/m);

  function reveal(mark: HTMLElement): () => void {
    // Scroll in the next frame, because the dialog has no size yet.
    const frame = requestAnimationFrame(() => mark.scrollIntoView({ block: 'center' }));
    return () => cancelAnimationFrame(frame);
  }
</script>

<Dialog title="The code that each worker runs" isWide {onclose}>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex (a keyboard must be able to scroll it) -->
  <pre translate="no" tabindex="0" data-testid="demo-code">{before}<mark {@attach reveal}
      >{lock}</mark
    >{after}</pre>
</Dialog>

<style>
  pre {
    outline: none;
    font-size: var(--text-xs);
    white-space: pre-wrap;
  }

  mark {
    display: inline-block;
    width: 100%;
    padding-block: var(--space-1);
    border-radius: var(--radius);
    background: var(--accent-soft);
    box-shadow: inset 0.1875rem 0 var(--accent);
    color: inherit;
    font-weight: 600;
  }
</style>

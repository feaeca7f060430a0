<!-- The demo's next thing to try, with the button that carries it out. -->
<script lang="ts">
  import type { DemoState } from './demoState.svelte.ts';
  import { HEAL, SUGGESTION_COUNT } from './suggestions.ts';
  import { releaseFocusAfterClick } from '../../base/util/releaseFocus.ts';

  interface Props {
    demo: DemoState;
    hasText?: boolean;
  }

  const { demo, hasText = true }: Props = $props();

  const { suggestion, step, question } = $derived(demo);
</script>

{#if suggestion === null}
  <p>
    That is what ZooKeeper is for: programs agree, even when some of them or some servers fail.
    <button class="link" onclick={() => void demo.startOver()}>Try it again</button>
  </p>
{:else}
  <div class="row">
    <button
      class="primary"
      disabled={!demo.canFollow(suggestion)}
      onclick={() => void demo.follow(suggestion)}
      onclickcapture={releaseFocusAfterClick}
      data-testid="suggestion"
    >
      {suggestion.button}
    </button>
    {#if suggestion !== HEAL}
      <span class="muted small">Try this · {step + 1} of {SUGGESTION_COUNT}</span>
    {/if}
  </div>
  {#if hasText}<p>{question}</p>{/if}
{/if}

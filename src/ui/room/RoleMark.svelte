<!-- A server's role as a word, a shape and a colour. -->
<script lang="ts">
  import type { ServerState } from '../../core/wire/serverStates.ts';
  import { ROLES } from '../util/memberText.ts';

  interface Props {
    state: ServerState | null;
    /** The text without a state. */
    without?: string;
  }

  const { state, without = 'Not here' }: Props = $props();

  const mark = $derived(state === null ? { shape: '–', word: without } : ROLES[state]);
</script>

<span class="mark {state?.toLowerCase() ?? 'absent'}">
  <span aria-hidden="true">{mark.shape}</span>
  {mark.word}
</span>

<style>
  .mark {
    display: inline-flex;
    gap: 0.4em;
    align-items: center;
    padding: 0.1em 0.6em;
    border-radius: 1em;
    font-weight: 600;
    white-space: nowrap;
  }

  .leading {
    background: var(--leader-soft);
    color: var(--leader);
  }

  .following {
    background: var(--follower-soft);
    color: var(--follower);
  }

  .observing {
    background: var(--observer-soft);
    color: var(--observer);
  }

  .looking {
    background: var(--looking-soft);
    color: var(--looking);
  }

  .absent {
    border: 1px dashed var(--border);
    color: var(--text-muted);
  }
</style>

<!-- The mark of a node's change: a shape, a colour, and a word for screen readers. -->
<script lang="ts">
  import type { ChangeKind } from '../../inspect/data/nodeChange.ts';
  import { CHANGE_SHAPES } from './changeShapes.ts';

  interface Props {
    kind: ChangeKind;
  }

  const { kind }: Props = $props();

  const { shape, word } = $derived(CHANGE_SHAPES[kind]);
</script>

<span class={kind} role="img" aria-label={word}>{shape}</span>

<style>
  span {
    font-weight: 700;
  }

  .created {
    color: var(--follower);
  }

  .deleted {
    color: var(--danger);
  }

  .changed,
  .replaced {
    color: var(--leader);
  }
</style>

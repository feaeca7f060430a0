<!-- The mark for a kind of message. It needs a word beside it. -->
<script lang="ts">
  import type { MessageKind } from '../../events/messages.ts';
  import { MARKS } from './marks.ts';

  interface Props {
    kind: MessageKind;
  }

  const { kind }: Props = $props();

  const mark = $derived(MARKS[kind]);
</script>

<svg viewBox="-10 -10 20 20" aria-hidden="true" style:color="var(--{kind})">
  <path
    d={mark.path(7)}
    fill={mark.hollow ? 'none' : 'currentColor'}
    stroke="currentColor"
    stroke-width="2"
  />
</svg>

<style>
  svg {
    flex: none;
    width: 1.1em;
    height: 1.1em;
  }
</style>

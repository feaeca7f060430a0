<!-- How a znode changed, as a small tag. -->
<script lang="ts">
  import type { ChangeKind } from '../../../inspect/data/nodeChange.ts';
  import { CHANGE_LABELS } from './historyText.ts';

  interface Props {
    kind: ChangeKind;
  }

  const { kind }: Props = $props();
</script>

<span class={['tag', { accent: kind === 'created', danger: kind === 'deleted' }]}>
  {CHANGE_LABELS[kind]}
</span>

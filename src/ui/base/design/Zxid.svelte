<!-- A zxid in hexadecimal, as in ZooKeeper's logs, with the epoch set apart from the counter. -->
<script lang="ts">
  import { counterOf, epochOf, type Zxid } from '../../../core/wire/ids.ts';
  import { zxidText } from '../../../events/narration/index.ts';
  import { epochColor } from './epochColor.ts';

  interface Props {
    value: Zxid;
  }

  const { value }: Props = $props();

  const COUNTER_DIGITS = 8;
  const text = $derived(zxidText(value));
  const epoch = $derived(epochOf(value));
</script>

{#if epoch > 0n}
  <span class="mono" translate="no" title="Epoch {epoch}, counter {counterOf(value)}">
    <b style:color={epochColor(epoch)}>{text.slice(0, -COUNTER_DIGITS)}</b>{text.slice(
      -COUNTER_DIGITS,
    )}
  </span>
{:else}
  <span class="mono" translate="no">{text}</span>
{/if}

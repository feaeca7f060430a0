<!--
  A timeout as a ring that drains, with a caption that says what will happen and the seconds that
  are left.
-->
<script lang="ts">
  interface Props {
    endsAtMs: number;
    timeoutMs: number;
    /** The clock of `endsAtMs`. It is polled, so it need not be reactive. */
    now: () => number;
    /** What is timing out, such as "Session timeout". */
    label: string;
    /** The words before the seconds, such as "expires in". */
    caption: string;
  }

  const { endsAtMs, timeoutMs, now, label, caption }: Props = $props();

  const POLL_MS = 200;
  /**
   * A healthy cluster also waits for timeouts, so the ring turns red only for this last share of
   * the timeout.
   */
  const URGENT_SHARE = 1 / 3;

  let nowMs = $derived(now());
  const leftMs = $derived(Math.min(timeoutMs, Math.max(0, endsAtMs - nowMs)));

  $effect(() => {
    const timer = setInterval(() => (nowMs = now()), POLL_MS);
    return () => clearInterval(timer);
  });
</script>

<span
  class={{ error: leftMs < timeoutMs * URGENT_SHARE }}
  role="timer"
  aria-label={label}
  title={label}
  data-testid="timeout"
>
  <svg viewBox="0 0 20 20" aria-hidden="true">
    <circle cx="10" cy="10" r="8" opacity="0.2" />
    <circle cx="10" cy="10" r="8" pathLength="1" stroke-dasharray="{leftMs / timeoutMs} 1" />
  </svg>
  <small>{caption}</small>
  {Math.ceil(leftMs / 1_000)} s
</span>

<style>
  span {
    display: inline-flex;
    flex: none;
    gap: 0.25em;
    align-items: center;
    font-variant-numeric: tabular-nums;
    font-weight: 650;
    white-space: nowrap;
  }

  small {
    font-size: inherit;
    font-weight: 500;
  }

  svg {
    width: 1.3em;
    height: 1.3em;
    fill: none;
    stroke: currentcolor;
    stroke-width: 4;
    rotate: -90deg;
  }
</style>

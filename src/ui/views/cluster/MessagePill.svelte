<!-- A message: a labelled pill, or a dot that points in its direction. -->
<script lang="ts">
  import type { HTMLAttributes } from 'svelte/elements';
  import type { MessageKind } from '../../../events/model/index.ts';
  import type { Pill } from './labelLayout.ts';

  interface Props extends HTMLAttributes<HTMLSpanElement> {
    pill: Pill;
    kind: MessageKind;
    isSelected?: boolean;
    isMuted?: boolean;
    /** Hides the pill except while an animation moves it. */
    isAnimated?: boolean;
  }

  const {
    pill,
    kind,
    isSelected = false,
    isMuted = false,
    isAnimated = false,
    ...rest
  }: Props = $props();
</script>

<span
  class={[
    pill.label === null ? 'dot' : 'label',
    { highlight: isSelected, ping: isMuted || kind === 'ping' },
  ]}
  style:width="{pill.width}rem"
  style:height="{pill.height}rem"
  style:margin="{-pill.height / 2}rem {-pill.width / 2}rem"
  style:translate={isAnimated ? '-100rem' : `${pill.x}rem ${pill.y}rem`}
  style:--angle="{pill.angle}rad"
  style:--color="var(--{kind})"
  translate="no"
  data-kind={kind}
  {...rest}
>
  {pill.label}
</span>

<style>
  span {
    position: absolute;
    top: 0;
    left: 0;
    cursor: pointer;
    pointer-events: auto;
  }

  .dot {
    border-radius: 50% 0 50% 50%;
    background: var(--color);
    rotate: calc(var(--angle) + 45deg);
  }

  .dot.ping {
    background: var(--wire);
    scale: 0.8;
  }

  .label {
    z-index: 1;
    display: flex;
    gap: 0.25rem;
    align-items: center;
    justify-content: center;
    border-radius: 1rem;
    background: var(--text);
    color: var(--surface);
    font-size: var(--text-xs);
    font-weight: 600;
    white-space: nowrap;
  }

  .label.ping {
    background: var(--surface-muted);
    color: var(--text-muted);
  }

  /* An arrow that points at the receiver. */
  .label::after {
    content: '';
    flex: none;
    width: 0.6rem;
    height: 0.6rem;
    background: currentcolor;
    clip-path: polygon(0 41%, 52% 41%, 52% 12%, 100% 50%, 52% 88%, 52% 59%, 0 59%);
    rotate: var(--angle);
  }
</style>

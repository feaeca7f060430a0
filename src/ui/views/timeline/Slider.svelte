<!-- A slider whose track carries ticks, spans and captions. An invisible native range input handles pointer and keys. -->
<script lang="ts">
  import { pageSize } from '../../base/util/pageSize.svelte.ts';
  import { textWidth } from '../../base/util/textWidth.ts';
  import { placeCaptions, type SliderMark } from './sliderMarks.ts';

  interface Props {
    min?: number;
    max: number;
    value: number;
    step?: number | 'any';
    /** The slider's name for screen readers. */
    label: string;
    valueText: string;
    /** If captions compete for space, those of earlier marks win. */
    marks?: readonly SliderMark[];
    isDisabled?: boolean;
    testid?: string;
    onchange: (value: number) => void;
  }

  const {
    min = 0,
    max,
    value,
    step = 1,
    label,
    valueText,
    marks = [],
    isDisabled = false,
    testid,
    onchange,
  }: Props = $props();

  /** The same as `--text-xs`. */
  const CAPTION_REM = 0.72;
  const CAPTION_GAP_REM = 0.4;

  let width = $state(0);
  let hoverTitle: string | undefined = $state();

  const fractionOf = (at: number): number =>
    max > min ? Math.max(0, Math.min(1, (at - min) / (max - min))) : 1;
  const percentOf = (at: number): string => `${(fractionOf(at) * 100).toFixed(2)}%`;

  const captions = $derived(
    placeCaptions(
      marks,
      width,
      (at) => fractionOf(at) * width,
      (caption) => (textWidth(caption, CAPTION_REM) + CAPTION_GAP_REM) * pageSize.rem,
    ),
  );

  function explainGap({ clientX, currentTarget }: PointerEvent & { currentTarget: Element }): void {
    const { left, width: inputWidth } = currentTarget.getBoundingClientRect();
    const fraction = (clientX - left - (inputWidth - width) / 2) / width;
    hoverTitle = marks.find(
      ({ at, until = at, isGap }) =>
        isGap && fraction >= fractionOf(at) && fraction <= fractionOf(until),
    )?.title;
  }
</script>

<div class={['slider', { disabled: isDisabled }]} bind:clientWidth={width}>
  <input
    type="range"
    {min}
    {max}
    {step}
    {value}
    disabled={isDisabled}
    aria-label={label}
    aria-valuetext={valueText}
    oninput={(event) => onchange(event.currentTarget.valueAsNumber)}
    onpointermove={explainGap}
    title={hoverTitle}
    data-testid={testid}
  />
  <div class="rail" aria-hidden="true">
    {#each marks.toReversed() as { at, until, color, isGap }, index (index)}
      <i
        class={isGap ? 'gap' : until === undefined ? 'tick' : 'span'}
        style:left={percentOf(at)}
        style:width={until === undefined ? null : percentOf(min + until - at)}
        style:color
      ></i>
    {/each}
    {#each captions as { mark: { at, captionAt, color } }, index (index)}
      <i class="stem" style:left={percentOf(captionAt ?? at)} style:color></i>
    {/each}
    <i class="knob" style:left={percentOf(value)}></i>
  </div>
  {#each captions as { mark, left }, index (index)}
    {#if mark.onclick === undefined}
      <span
        class="caption"
        title={mark.title}
        style:left="{left}px"
        style:color={mark.isAlert ? mark.color : null}
      >
        {mark.caption}
      </span>
    {:else}
      <button
        class="caption link"
        style:left="{left}px"
        title={mark.title}
        onclick={mark.onclick}
        data-testid={mark.testid}
      >
        {mark.caption}
      </button>
    {/if}
  {/each}
</div>

<style>
  .slider {
    position: relative;
    flex: 1;
    min-width: 4rem;
    height: 2.5rem;
    contain: size layout;
  }

  /* Wider than the rail by the native thumb, whose centre then matches the knob. */
  input {
    position: absolute;
    top: 1rem;
    left: -0.5rem;
    width: calc(100% + 1rem);
    height: 1.75rem;
    min-height: 0;
    margin: 0;
    padding: 0;
    border: 0;
    opacity: 0;
    cursor: pointer;
    touch-action: pan-y;
  }

  input:disabled {
    cursor: default;
  }

  .rail {
    position: absolute;
    inset: 1.5625rem 0 auto;
    height: 0.25rem;
    border-radius: 0.125rem;
    background: var(--border);
    pointer-events: none;
  }

  i {
    position: absolute;
    top: 50%;
  }

  .tick {
    width: 0.1875rem;
    height: 0.625rem;
    /* There can be hundreds of ticks, and transforms would make the browser process each of them in every frame. */
    margin: -0.3125rem -0.09375rem;
    border-radius: 0.125rem;
    background: currentcolor;
  }

  .span {
    min-width: 0.375rem;
    height: 0.75rem;
    border: 1px solid;
    border-radius: 0.25rem;
    background: color-mix(in srgb, currentcolor 13%, var(--surface));
    translate: 0 -50%;
  }

  .gap {
    height: 0.25rem;
    margin-top: -0.125rem;
    background: repeating-linear-gradient(90deg, var(--surface) 0 0.1875rem, transparent 0 0.5rem);
  }

  /* Joins a caption to its mark. */
  .stem {
    width: 1px;
    height: 0.75rem;
    margin-top: -0.75rem;
    background: currentcolor;
  }

  .knob {
    width: 1rem;
    height: 1rem;
    border: 0.1875rem solid var(--surface);
    border-radius: 50%;
    background: currentcolor;
    box-shadow: 0 0 0 1px currentcolor;
    color: var(--accent);
    translate: -50% -50%;
  }

  .disabled .knob {
    color: var(--wire);
  }

  input:is(:hover:enabled, :focus-visible) + .rail .knob {
    box-shadow: 0 0 0 0.1875rem currentcolor;
  }

  .slider .caption {
    position: absolute;
    top: 0;
    color: var(--text-muted);
    font-size: var(--text-xs);
    font-weight: 400;
    line-height: 1rem;
    white-space: nowrap;
  }

  .slider button.caption:hover {
    color: var(--accent);
  }
</style>

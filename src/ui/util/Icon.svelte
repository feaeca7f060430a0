<!-- A small icon beside a text or on a button with a name. Screen readers skip it. -->
<script lang="ts" module>
  /** SVG paths on a square of 24 by 24. */
  const LINES = {
    check: 'M4 12.5 9 17.5 20 6.5',
    cross: 'M6 6 18 18M18 6 6 18',
    first: 'M17 18 11 12 17 6M7 6V18',
    back: 'M15 18 9 12 15 6',
    forward: 'M9 18 15 12 9 6',
    last: 'M7 18 13 12 7 6M17 6V18',
    start: 'M19 5V19L9 12ZM5 5V19',
    mark: 'M5 5V19L15 12ZM19 5V19',
    play: 'M6 4V20L20 12Z',
    pause: 'M8 5V19M16 5V19',
    problem: 'M2 12A10 10 0 1 0 22 12A10 10 0 1 0 2 12M15 9 9 15M9 9 15 15',
    dot: 'M11.5 12H12.5',
  } as const;

  export type IconName = keyof typeof LINES;
</script>

<script lang="ts">
  interface Props {
    name: IconName;
  }

  const { name }: Props = $props();
</script>

<svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d={LINES[name]} /></svg>

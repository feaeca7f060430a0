<!-- The cluster view of a lab run, connected to the run's faults and clients. -->
<script lang="ts">
  import LabRing from './LabRing.svelte';
  import type { LabState } from './labState.svelte.ts';

  interface Props {
    lab: LabState;
    /** `all`: also a row of buttons and the active faults. `menus`: menus and gestures only. `none`: no faults. */
    controls?: 'all' | 'menus' | 'none';
    linesOf?: ((sid: number) => readonly string[]) | undefined;
  }

  const { lab, controls = 'all', linesOf }: Props = $props();
</script>

<LabRing {lab} hasActions={controls === 'all'} notesOf={linesOf ?? null} />

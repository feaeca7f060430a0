<!-- The header's controls for the run as a whole: starting a new one, opening another, and sharing it. -->
<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import Ellipsis from '@lucide/svelte/icons/ellipsis';
  import Share from '@lucide/svelte/icons/share-2';
  import { createInitialRun } from '../../lab/initialRun.ts';
  import type { Run, RunSetup } from '../../lab/runText.ts';
  import Menu from '../design/Menu.svelte';
  import type { MenuItem } from '../design/menuItems.ts';
  import { pageSize } from '../util/pageSize.svelte.ts';
  import type { LabSession } from './labSession.svelte.ts';
  import OpenDialog from './share/OpenDialog.svelte';
  import ShareDialog from './share/ShareDialog.svelte';

  interface Props {
    session: LabSession;
  }

  const { session }: Props = $props();

  const SERVER_COUNTS = [1, 3, 5, 7];

  let dialog: 'open' | 'share' | null = $state(null);
  const { lab } = $derived(session);
  const { setup, disks } = $derived(lab.run);

  function startNew(change: Partial<RunSetup>, data: Run['disks']): void {
    const { participantCount, pace } = setup;
    void session.openNew(createInitialRun({ participantCount, pace, ...change }, data));
  }

  function show(name: 'open' | 'share'): void {
    lab.cluster.playhead.pause();
    dialog = name;
  }

  const items: readonly MenuItem[] = $derived([
    {
      heading: 'Start a new simulation',
      items: [
        ...SERVER_COUNTS.map((count) => ({
          label: count === 1 ? '1 server' : `${count} servers`,
          testid: `servers-${count}`,
          onselect: () => startNew({ participantCount: count }, disks),
        })),
        {
          label: 'Realistic timing',
          description: 'ZooKeeper’s default timeouts and slower disks',
          isChecked: setup.pace === 'real',
          testid: 'pace',
          onselect: () => startNew({ pace: setup.pace === 'real' ? 'quick' : 'real' }, disks),
        },
        ...(disks === undefined
          ? []
          : [{ label: 'Without the imported data', onselect: () => startNew({}, undefined) }]),
      ],
    },
    'separator',
    {
      label: 'Open a run…',
      description: 'A recent run, a file or pasted text',
      testid: 'open-run',
      onselect: () => show('open'),
    },
  ]);
</script>

{#if pageSize.isNarrow}
  <Menu label="New or open" {items} testid="run-menu"><Ellipsis /></Menu>
{:else}
  <Menu class="ghost" {items} testid="run-menu">New or open<ChevronDown /></Menu>
{/if}
<button
  class={{ 'ghost square': pageSize.isNarrow }}
  aria-label="Share"
  onclick={() => show('share')}
  data-testid="share-run"
>
  {#if pageSize.isNarrow}<Share />{:else}Share{/if}
</button>

{#if dialog === 'open'}
  <OpenDialog {session} onclose={() => (dialog = null)} />
{:else if dialog === 'share'}
  <ShareDialog {lab} onclose={() => (dialog = null)} />
{/if}

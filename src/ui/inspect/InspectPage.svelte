<!--
  The inspector: shows any data directory without a room or a server, and what happened in a night that went wrong. The
  files stay in this browser.
-->
<script lang="ts">
  import { onMount } from 'svelte';
  import { isFilm } from '../film/filmFiles.ts';
  import { FRONT_URL } from '../util/pageUrl.ts';
  import { type FoundFile, foundInDrop, foundInList, readAll } from '../util/droppedFiles.ts';
  import GlossaryText from '../design/GlossaryText.svelte';
  import LoadError from '../design/LoadError.svelte';
  import WorkBar from '../scheduling/WorkBar.svelte';
  import FilesPanel from '../storage/FilesPanel.svelte';
  import TryInLab from '../storage/TryInLab.svelte';
  import { InspectState } from './inspectState.svelte.ts';
  import MomentPanel from './MomentPanel.svelte';
  import { tellsOfANight, withMore } from './nightFiles.ts';
  import TxnPanel from './TxnPanel.svelte';
  import TxnTable from './TxnTable.svelte';

  const inspect = new InspectState(
    () => new Worker(new URL('./inspectWorker.ts', import.meta.url), { type: 'module' }),
  );
  const phase = $derived(inspect.phase);

  let isDraggedOver = $state(false);
  let chooser: HTMLInputElement | undefined = $state();
  /** The files of a night, which have a view of their own. */
  let night: readonly FoundFile[] | null = $state.raw(null);
  /** What happened in a test. */
  let film: FoundFile | null = $state.raw(null);
  let takenCount = 0;

  async function take(finding: Promise<readonly FoundFile[]>): Promise<void> {
    isDraggedOver = false;
    const own = ++takenCount;
    const [first] = await finding.then(
      async (found) => ((await isFilm(found)) ? found : []),
      () => [],
    );
    const isNight = night !== null || (await finding.then(tellsOfANight, () => false));
    // Other files may have been chosen in the meantime.
    if (own !== takenCount) return;
    if (first !== undefined) {
      close();
      film = first;
      return;
    }
    if (!isNight) {
      await inspect.read(finding.then((found) => readAll(found)));
      return;
    }
    inspect.close();
    // Files that come later belong to the same night.
    night = withMore(night ?? [], await finding);
  }

  /** Opens the transactions of the data directories among the files of a night. */
  async function lookInto(dataPaths: readonly string[]): Promise<void> {
    const files = (night ?? []).filter(({ path }) =>
      // A file in a zip has the zip's path before its own.
      dataPaths.some((each) => each === path || each.startsWith(`${path}/`)),
    );
    night = null;
    await inspect.read(readAll(files));
  }

  function close(): void {
    night = null;
    film = null;
    inspect.close();
  }

  function drop(event: DragEvent): void {
    event.preventDefault();
    if (event.dataTransfer !== null) void take(foundInDrop(event.dataTransfer));
  }

  /** `tabkeeper show` opens the page with the address of its file. */
  async function shownFile(address: string): Promise<readonly FoundFile[]> {
    const response = await fetch(new URL(address, location.href));
    if (!response.ok)
      throw new Error(`The program that shows this file has ended. Start it again.`);
    const path = decodeURIComponent(address.replace(/.*\//, ''));
    return [{ path, file: new File([await response.blob()], path) }];
  }

  onMount(() => {
    const [, address] = /^#show=(shown\/.+)$/.exec(location.hash) ?? [];
    if (address !== undefined) void take(shownFile(address));
    return () => inspect.close();
  });
</script>

<svelte:head><title>Inspector · Tabkeeper</title></svelte:head>

<svelte:body
  ondragover={(event) => {
    event.preventDefault();
    isDraggedOver = true;
  }}
  ondragleave={() => {
    isDraggedOver = false;
  }}
  ondrop={drop}
/>

<div class="page">
  <input
    bind:this={chooser}
    type="file"
    multiple
    hidden
    data-testid="inspect-files"
    onchange={() => {
      if (chooser?.files) {
        void take(Promise.resolve(foundInList([...chooser.files])));
      }
      // Otherwise the browser reports no change when the same files are chosen again.
      if (chooser) chooser.value = '';
    }}
  />
  <header class="row top">
    <div class="row">
      <a href={FRONT_URL} class="brand">Tabkeeper</a>
      <span class="muted">Inspector</span>
    </div>
    <div class="row">
      {#if night !== null}<button onclick={() => chooser?.click()}>Add files</button>{/if}
      {#if phase.kind === 'open' || night !== null || film !== null}
        <button onclick={close}>Open another</button>
      {/if}
    </div>
  </header>

  <main>
    {#if film !== null}
      {#await import('../film/FilmPage.svelte')}
        <p role="status">Opening …</p>
      {:then { default: FilmPage }}
        <FilmPage file={film} />
      {:catch}
        <LoadError />
      {/await}
    {:else if night !== null}
      {#await import('../incident/IncidentView.svelte')}
        <p role="status">Opening …</p>
      {:then { default: IncidentView }}
        {#key night}
          <IncidentView
            files={night.map(({ path, file }) => ({ path, content: file }))}
            onlook={(dataPaths) => void lookInto(dataPaths)}
          />
        {/key}
      {:catch}
        <LoadError />
      {/await}
    {:else if phase.kind === 'open'}
      <TryInLab take={() => inspect.takeForLab()} />
      <FilesPanel report={phase.report} />
      <div class="columns">
        <div class="column">
          <TxnTable {inspect} report={phase.report} />
          {#if inspect.detail !== null}<TxnPanel detail={inspect.detail} />{/if}
        </div>
        <MomentPanel {inspect} report={phase.report} />
      </div>
    {:else}
      <section
        class="card drop"
        class:over={isDraggedOver}
        aria-labelledby="drop"
        data-testid="drop"
      >
        <h1 id="drop">Find out what a ZooKeeper did</h1>
        {#if phase.kind === 'reading'}
          <div class="whole">
            <WorkBar work={inspect.work} percent />
          </div>
        {:else if phase.kind === 'choosing'}
          <p>There is more than one server in it. Which one?</p>
          <div class="row">
            {#each phase.folders as folder, index (folder)}
              <button onclick={() => void inspect.choose(index)}>
                {folder || 'the files outside'}
              </button>
            {/each}
          </div>
          <TryInLab take={() => inspect.takeForLab()} />
        {:else}
          <p>
            <strong>Something went wrong?</strong> Drop the servers’ text logs here, of all servers
            if you have them, with <code>zoo.cfg</code> and saved <code>mntr</code> output. You see what
            happened, and why.
          </p>
          <p>
            <strong>Looking for data?</strong> Drop a <code>version-2</code> folder, or its
            <code>log.*</code> and <code>snapshot.*</code> files.
          </p>
          <p>Zipped files work too. All are read in this browser and sent nowhere.</p>
          {#if phase.kind === 'cancelled'}
            <p role="status" data-testid="inspect-cancelled">
              Reading was cancelled. Nothing of it is kept.
            </p>
          {/if}
          {#if phase.kind === 'failed'}
            <p class="problem" role="alert" data-testid="inspect-problem">{phase.reason}</p>
          {/if}
          <div class="row">
            <button class="primary" onclick={() => chooser?.click()}>Choose files</button>
          </div>
          <p class="muted">
            <GlossaryText
              text="Data files show you every transaction in a table, and the tree as it was at any zxid. Checksums and digests are verified. Where a log is damaged, you see the exact byte."
            />
          </p>
        {/if}
      </section>
    {/if}
  </main>
</div>

<style>
  .page {
    padding: var(--space-4);
  }

  .top {
    justify-content: space-between;
    margin-bottom: var(--space-4);
  }

  .brand {
    color: inherit;
    font-size: var(--text-lg);
    font-weight: 700;
    text-decoration: none;
  }

  main {
    display: grid;
    gap: var(--space-4);
  }

  .columns {
    display: grid;
    grid-template-columns: minmax(0, 3fr) minmax(0, 2fr);
    gap: var(--space-4);
    align-items: start;
  }

  .column {
    display: grid;
    gap: var(--space-4);
  }

  .drop {
    display: grid;
    gap: var(--space-4);
    justify-items: start;
    max-width: 46rem;
    margin: var(--space-8) auto;
    padding: var(--space-8);
    border-style: dashed;
    border-width: 2px;
    font-size: var(--text-lg);
  }

  .whole {
    width: 100%;
    font-size: var(--text-md);
  }

  .over {
    border-color: var(--accent);
    background: var(--surface-muted);
  }

  h1 {
    font-size: 1.75rem;
  }

  .muted {
    font-size: var(--text-md);
  }

  @media (max-width: 60rem) {
    .columns {
      grid-template-columns: minmax(0, 1fr);
    }

    .drop {
      padding: var(--space-4);
    }
  }
</style>

<!-- Imports an exported subtree. First reads the file and shows what the import would change. -->
<script lang="ts">
  import FileButton from '../design/FileButton.svelte';
  import ErrorText from '../design/ErrorText.svelte';
  import { carryOut } from './carryOut.ts';
  import { DryRun } from './dryRun.svelte.ts';
  import { readSubtreeFile } from './readSubtreeFile.ts';
  import { readPlace } from './importPlace.ts';
  import { type ImportMode, type ImportPlan, planImport } from './importPlan.ts';
  import SentenceLines from './SentenceLines.svelte';
  import type { Subtree } from './subtreeFile.ts';
  import type { TreeState } from './treeState.svelte.ts';
  import WorkBar from '../scheduling/WorkBar.svelte';

  interface Props {
    tree: TreeState;
  }

  const { tree }: Props = $props();

  const ACCEPTED = '.json,.gz,.txt,.properties,application/json,application/gzip,text/plain';
  const MAX_SHOWN_STEPS = 100;
  const STEP_TEXTS = {
    create: 'make',
    change: 'change the data of',
    access: 'change the access list of',
    delete: 'delete',
  } as const;

  const dryRun = new DryRun<ImportPlan>();
  let dialog: HTMLDialogElement;
  let target = $state('/');
  let mode: ImportMode = $state('merge');
  let file: { readonly name: string; readonly subtree: Subtree } | null = $state.raw(null);

  export function open(): void {
    target = tree.shownPath;
    mode = 'merge';
    file = null;
    dryRun.problem = null;
    dryRun.inputChanged();
    dialog.showModal();
  }

  async function choose([chosen]: readonly File[]): Promise<void> {
    if (chosen === undefined) return;
    file = null;
    await dryRun.prepare(async () => {
      file = await dryRun.work.run(`Reading ${chosen.name}`, null, async (work) => ({
        name: chosen.name,
        subtree: await readSubtreeFile(chosen, work),
      }));
    });
  }

  async function preview(): Promise<void> {
    if (file === null) return;
    const { subtree } = file;
    // The user can change these while the work runs.
    const [chosenTarget, chosenMode] = [target, mode];
    await dryRun.preview(`Comparing it with ${chosenTarget}`, async (work) => {
      const place = await readPlace(tree.client, subtree, chosenTarget, chosenMode, work);
      return planImport(subtree, place, chosenMode, work);
    });
  }

  async function apply(): Promise<void> {
    const done = await dryRun.carryOut(
      'Importing',
      ({ steps }) => steps.length,
      (plan, work) => carryOut(tree.client, plan, work),
    );
    if (!done) return;
    dialog.close();
    await tree.reveal(target);
  }

  const plan = $derived(dryRun.plan);
  const leftOutText = ({ ephemeralCount, ownCount }: ImportPlan): string =>
    [
      ephemeralCount === 1 ? '; an ephemeral one is left out' : '',
      ephemeralCount > 1 ? `; ${ephemeralCount} ephemeral ones are left out` : '',
      ownCount > 0 ? `; ${ownCount} of ZooKeeper’s own are left out` : '',
    ].join('');

  const countOf = (kind: ImportPlan['steps'][number]['kind']): number =>
    plan?.steps.filter((step) => step.kind === kind).length ?? 0;
</script>

<dialog bind:this={dialog} aria-labelledby="import-title" onclose={() => dryRun.work.cancel()}>
  <h2 id="import-title">Import a subtree</h2>
  <div class="row">
    <FileButton label="Choose a file" accept={ACCEPTED} testid="import-file" onchoose={choose} />
    {#if file === null}
      <span class="muted">Exported by Tabkeeper, ZooNavigator or zkui.</span>
    {:else}
      <span data-testid="import-chosen">
        <span class="mono">{file.name}</span>: {file.subtree.nodes.length === 1
          ? '1 node'
          : `${file.subtree.nodes.length} nodes`} at and below
        <span class="mono">{file.subtree.root}</span>
      </span>
    {/if}
  </div>
  <label>
    Where to
    <input
      class="mono"
      bind:value={target}
      oninput={() => dryRun.inputChanged()}
      spellcheck="false"
      data-testid="import-target"
    />
  </label>
  <fieldset>
    <legend>Nodes that the file does not have</legend>
    <label class="row">
      <input type="radio" bind:group={mode} value="merge" onchange={() => dryRun.inputChanged()} /> stay
      (merge)
    </label>
    <label class="row">
      <input
        type="radio"
        bind:group={mode}
        value="replace"
        onchange={() => dryRun.inputChanged()}
        data-testid="import-replace"
      /> are deleted (replace)
    </label>
  </fieldset>
  <WorkBar work={dryRun.work} />
  {#if dryRun.problem !== null}<ErrorText testid="import-problem">
      {dryRun.problem}
    </ErrorText>{/if}
  {#if plan !== null}
    <div role="status" data-testid="import-plan">
      <p>
        {countOf('create')} made, {countOf('change')} changed, {countOf('access')} with another access
        list,
        {countOf('delete')} deleted, {plan.unchangedCount} already as in the file{leftOutText(
          plan,
        )}.
      </p>
      {#if plan.obstacles.length > 0}
        <ErrorText testid="import-obstacles">
          Nothing of it can be imported as it is: <SentenceLines sentences={plan.obstacles} />
        </ErrorText>
      {/if}
      <ol class="mono">
        {#each plan.steps.slice(0, MAX_SHOWN_STEPS) as step (`${step.kind} ${step.path}`)}
          <li>{STEP_TEXTS[step.kind]} {step.path}</li>
        {/each}
      </ol>
      {#if plan.steps.length > MAX_SHOWN_STEPS}
        <p class="muted">… and {plan.steps.length - MAX_SHOWN_STEPS} more</p>
      {/if}
    </div>
  {/if}
  <div class="row">
    {#if plan === null}
      <button
        class="primary"
        disabled={file === null || dryRun.work.running !== null}
        onclick={preview}
        data-testid="import-look"
      >
        See what it would change
      </button>
    {:else}
      <button
        class={countOf('delete') > 0 ? 'danger' : 'primary'}
        disabled={dryRun.work.running !== null ||
          plan.steps.length === 0 ||
          plan.obstacles.length > 0}
        onclick={apply}
        data-testid="import-apply"
      >
        {plan.steps.length === 0 ? 'Nothing to do' : `Do these ${plan.steps.length}`}
      </button>
    {/if}
    <button onclick={() => dialog.close()}>Close</button>
  </div>
</dialog>

<style>
  label:not(.row) {
    display: grid;
    gap: var(--space-1);
  }

  fieldset {
    border: 1px solid var(--border);
    border-radius: var(--radius);
  }

  fieldset input {
    width: auto;
  }

  ol {
    max-height: 10rem;
    margin: var(--space-2) 0 0;
    overflow-y: auto;
    font-size: var(--text-sm);
    overflow-wrap: anywhere;
  }
</style>

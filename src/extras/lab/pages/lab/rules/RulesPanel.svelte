<!-- The "Break a rule" tab. It lists the rules, and compares the chosen rule's run with the rule on and off. -->
<script lang="ts">
  import ChevronLeft from '@lucide/svelte/icons/chevron-left';
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import { tick } from 'svelte';
  import { describeViolation } from '../../../rules/clientViolation.ts';
  import { type Rule, RULES } from '../../../rules/rules.ts';
  import Notice from '../../../../../ui/base/design/Notice.svelte';
  import type { RuleExperiment } from './ruleExperiment.svelte.ts';

  interface Props {
    experiment: RuleExperiment;
    onshow: (atMs: number) => void;
  }

  const { experiment, onshow }: Props = $props();

  let panel: HTMLElement;
  const { rule, result, search } = $derived(experiment);
  const rows = $derived.by(() => {
    const columns = [result?.withoutRule ?? [], result?.withRule ?? []] as const;
    const longer = columns[0].length > columns[1].length ? columns[0] : columns[1];
    return longer.map(({ id, text }, at) => ({ id, text, cells: columns.map((each) => each[at]) }));
  });

  async function choose(next: Rule | null): Promise<void> {
    experiment.choose(next);
    await tick();
    panel.scrollTop = 0;
  }
</script>

<div class="scroll padded stack" bind:this={panel} data-testid="rules">
  {#if rule === null}
    <p class="muted">ZooKeeper needs every one of these rules. Turn one off and see what fails.</p>
    <div class="list">
      {#each RULES as each (each.id)}
        <button class="pick" onclick={() => choose(each)} data-testid="rule-{each.id}">
          {each.name}<ChevronRight class="muted" />
        </button>
      {/each}
    </div>
  {:else}
    <div>
      <button class="link small" onclick={() => choose(null)} data-testid="all-rules">
        <ChevronLeft />All rules
      </button>
    </div>
    <div class="field">
      <h2>{rule.name}</h2>
      <p data-testid="rule-text">{rule.text}</p>
    </div>
    <div class="row">
      <button
        aria-pressed={result?.isOn === false}
        onclick={() => experiment.play(false)}
        data-testid="rule-off"
      >
        Run without the rule
      </button>
      <button
        aria-pressed={result?.isOn === true}
        onclick={() => experiment.play(true)}
        data-testid="rule-on"
      >
        Run with it
      </button>
    </div>
    {#if result !== null}
      {const { violation, isOn, isOver } = $derived(result)}
      {#if violation !== null}
        <Notice tone="danger" data-testid="violation">
          {describeViolation(violation)}
          <button class="link" onclick={() => onshow(violation.timeMs)}>Show this moment</button>
        </Notice>
      {:else if isOn && isOver}
        <Notice data-testid="no-violation">
          With the rule, every guarantee holds in this run.
        </Notice>
      {/if}
      {#if !isOver}
        <p>
          <button class="link" onclick={() => experiment.skipToResult()} data-testid="to-outcome">
            Skip to the result
          </button>
        </p>
      {/if}
      {#if rows.length > 0}
        <table data-testid="side-by-side">
          <thead>
            <tr>
              <th>Request</th>
              <th>Without the rule</th>
              <th>With it</th>
            </tr>
          </thead>
          <tbody>
            {#each rows as { id, text, cells } (id)}
              <tr>
                <th scope="row" translate="no">{text}</th>
                {#each cells as cell, at (at)}
                  {#if cell === undefined}
                    <td class="muted">not run yet</td>
                  {:else}
                    <td>{cell.reply ?? 'waiting'}</td>
                  {/if}
                {/each}
              </tr>
            {/each}
          </tbody>
        </table>
      {/if}
    {/if}
    <div class="footer field small muted">
      <p>In Apache ZooKeeper: <code translate="no">{rule.zooKeeper}</code></p>
      {#if rule.guard !== undefined}<p>Also turned off: {rule.guard}</p>{/if}
      <p>
        {#if search.isSearching}
          Trying run {search.triedCount}…
          <button class="link" onclick={() => search.stop()}>Stop</button>
        {:else}
          <button class="link" onclick={() => experiment.findAnother()} data-testid="find-another">
            {result === null ? 'Search for a random run that fails' : 'Find another run that fails'}
          </button>
        {/if}
        <span role="status">{search.error}</span>
      </p>
    </div>
  {/if}
</div>

<style>
  .list {
    margin-inline: calc(-1 * var(--space-2));
  }

  .list button.pick {
    grid-template-columns: 1fr auto;
    min-height: 2.375rem;
    font-weight: 550;
  }

  h2 {
    font-size: 1rem;
  }

  tbody :is(th, td) {
    font-weight: inherit;
    vertical-align: top;
    overflow-wrap: break-word;
  }

  .footer {
    padding-top: var(--space-3);
    border-top: 1px solid var(--border);
  }
</style>

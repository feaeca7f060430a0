<!--
  Take a rule away: the servers go without it, a short run plays, and a client is harmed. The same run with the rule stands
  beside it, in words.
-->
<script lang="ts">
  import { onDestroy, untrack } from 'svelte';
  import type { ViolationReport, LabClientRecord } from '../../../lab/labMessages.ts';
  import { type ClientViolation, describeViolation } from '../../../lab/rules/clientViolation.ts';
  import { type RequestSummary, summarizeRequests } from '../../../lab/rules/requests.ts';
  import {
    getRunEndMs,
    findRuleForRun,
    RULES,
    buildRuleExampleRun,
  } from '../../../lab/rules/rules.ts';
  import type { Run } from '../../../lab/runText.ts';
  import ErrorText from '../../design/ErrorText.svelte';
  import { startLabWorker } from '../startLabWorker.ts';
  import { ViolationSearch } from './violationSearch.svelte.ts';

  interface Props {
    run: Run;
    news: readonly LabClientRecord[];
    harms: readonly ClientViolation[];
    broken: readonly ViolationReport[];
    /** The latest moment that the user has seen. Later results are not revealed. */
    seenMs: number;
    onopen: (run: Run) => void;
    onshow: (atMs: number) => void;
  }

  const { run, news, harms, broken, seenMs, onopen, onshow }: Props = $props();

  interface Outcome {
    readonly requests: readonly RequestSummary[];
    readonly isOver: boolean;
  }

  const search = new ViolationSearch(startLabWorker);
  onDestroy(() => search.stop());
  /** The last run that was found, without its rule. */
  let found = $state.raw<Run | null>(null);

  const textOf = ({ commands }: Run): string => commands.map(({ command }) => command).join('\n');
  const isFound = $derived(
    found !== null && found.setup.seed === run.setup.seed && textOf(found) === textOf(run),
  );
  /** The rule to which the current run belongs; null for any other run. */
  const played = $derived(
    isFound
      ? (RULES.find(({ id }) => id === found?.setup.withoutRule) ?? null)
      : findRuleForRun(run),
  );
  const isKept = $derived(run.setup.withoutRule === null);
  let chosenId = $state('');
  const rule = $derived(RULES.find(({ id }) => id === (chosenId || played?.id)) ?? null);
  const harm = $derived(harms.find(({ timeMs }) => timeMs <= seenMs) ?? null);
  /** What went wrong between the servers, which is usually long before a client is harmed. */
  const firstSign = $derived(broken.find(({ timeMs }) => timeMs <= seenMs) ?? null);

  const now = $derived.by((): Outcome | null => {
    if (played === null) return null;
    return { requests: summarizeRequests(news, seenMs), isOver: seenMs >= getRunEndMs(run) };
  });
  /** The results of each run when it was last played, for comparing the run with and without the rule. */
  let outcomes = $state.raw<ReadonlyMap<string, Outcome>>(new Map());
  const keyOf = (of: Run, kept: boolean): string => `${of.setup.seed} ${kept}\n${textOf(of)}`;
  /** The run that shows what the chosen rule is good for, on servers without it. */
  const shown = $derived.by(() => {
    if (rule === null) return null;
    return found?.setup.withoutRule === rule.id ? found : buildRuleExampleRun(rule, false);
  });

  $effect(() => {
    if (played === null || now === null) return;
    const entry = [keyOf(run, isKept), now] as const;
    outcomes = new Map([...untrack(() => outcomes), entry]);
  });

  const without = $derived(shown === null ? undefined : outcomes.get(keyOf(shown, false)));
  const withRule = $derived(shown === null ? undefined : outcomes.get(keyOf(shown, true)));
  const rows = $derived.by(() => {
    const [one, other] = [without?.requests ?? [], withRule?.requests ?? []];
    const longer = one.length > other.length ? one : other;
    return longer.map(({ id, text }, at) => ({ id, text, answers: [one[at], other[at]] }));
  });

  function takeAway(): void {
    search.stop();
    found = null;
    if (shown !== null) onopen(shown);
  }

  function putBack(): void {
    search.stop();
    if (shown !== null) onopen({ ...shown, setup: { ...shown.setup, withoutRule: null } });
  }

  function findAnother(): void {
    if (rule === null) return;
    search.search(rule, (other) => {
      found = other;
      onopen(other);
    });
  }
</script>

<section class="card" aria-labelledby="rules-title" data-testid="rules">
  <div class="row">
    <h2 id="rules-title">Take a rule away</h2>
    <select
      value={rule?.id ?? ''}
      onchange={({ currentTarget }) => (chosenId = currentTarget.value)}
      aria-labelledby="rules-title"
      data-testid="rule"
    >
      <option value="" disabled>Choose a rule of ZooKeeper</option>
      {#each RULES as { id, name } (id)}
        <option value={id}>{name}</option>
      {/each}
    </select>
  </div>
  {#if rule !== null}
    <p data-testid="rule-text">{rule.text}</p>
    <div class="row">
      <button class="primary" onclick={takeAway} data-testid="take-away">Take it away</button>
      <button onclick={putBack} data-testid="put-back">Put it back</button>
      {#if search.isSearching}
        <button onclick={() => search.stop()} data-testid="stop-search">Stop looking</button>
      {:else}
        <button
          title="Looks for other runs in which a client is harmed without this rule, and nobody with it"
          onclick={findAnother}
          data-testid="another-harm"
        >
          Another way to be harmed
        </button>
      {/if}
      {#if played?.id === rule.id && seenMs > 0 && now?.isOver === false}
        <button onclick={() => onshow(getRunEndMs(run))} data-testid="to-outcome">
          Skip to the end
        </button>
      {/if}
    </div>
  {/if}
  {#if search.isSearching || search.hasFailed}
    <p role="status" data-testid="search">
      {search.triedCount}
      {search.triedCount === 1 ? 'other run' : 'other runs'} tried{search.hasFailed
        ? ': nobody was harmed.'
        : ' …'}
    </p>
  {/if}
  {#if firstSign !== null}
    <p data-testid="first-sign">
      The first sign, between the servers: {firstSign.text}
      <button class="moment" onclick={() => onshow(firstSign.timeMs)}>Show this moment</button>
    </p>
  {/if}
  {#if harm !== null}
    <ErrorText testid="harm">
      {describeViolation(harm)}
      <button class="moment" onclick={() => onshow(harm.timeMs)}>Show this moment</button>
    </ErrorText>
  {:else if played !== null && isKept && now?.isOver === true}
    <p data-testid="unharmed">With the rule, nobody is harmed.</p>
  {/if}
  {#if rows.length > 0}
    <table data-testid="side-by-side">
      <thead>
        <tr><th>Clients ask</th><th>without the rule</th><th>with it</th></tr>
      </thead>
      <tbody>
        {#each rows as row (row.id)}
          <tr>
            <th scope="row">{row.text}</th>
            {#each row.answers as told, at (at)}
              <td>{told === undefined ? '' : (told.reply ?? 'waits …')}</td>
            {/each}
          </tr>
        {/each}
      </tbody>
    </table>
  {/if}
  {#if rule !== null}
    <p class="muted">
      In ZooKeeper: <code>{rule.zooKeeper}</code>.
      {#if rule.guard !== undefined}Taken out with it: {rule.guard}{/if}
    </p>
  {/if}
</section>

<style>
  section {
    display: grid;
    gap: var(--space-2);
    padding: var(--space-3);
    font-size: var(--text-sm);
  }

  h2 {
    font-size: inherit;
  }

  select {
    flex: 1;
    min-width: 10rem;
    padding: var(--space-1);
  }

  .row button {
    padding: var(--space-1) var(--space-3);
  }

  th,
  td {
    padding: var(--space-1) var(--space-2) var(--space-1) 0;
    border-top: 1px solid var(--border);
    font-weight: 400;
    text-align: start;
    overflow-wrap: anywhere;
  }

  thead th {
    border: 0;
    color: var(--text-muted);
  }

  .moment {
    padding: 0;
    border: 0;
    background: none;
    color: inherit;
    text-decoration: underline;
  }
</style>

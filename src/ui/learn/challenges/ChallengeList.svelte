<!-- The challenges, from easy to hard. Those that were solved in this browser have a mark. -->
<script lang="ts">
  import { CHALLENGES } from '../../../lab/challenges/challenges.ts';
  import { faultsText } from './faultsText.ts';
  import { challengeFragment } from './openChallenge.ts';
  import { solvedChallenges } from './solved.ts';

  interface Props {
    /** The address of the lab. */
    labUrl: string;
  }

  const { labUrl }: Props = $props();

  const solved = solvedChallenges();
</script>

<ol data-testid="challenges">
  {#each CHALLENGES as { id, name } (id)}
    {@const faultCount = solved.get(id)}
    <li>
      <a href="{labUrl}{challengeFragment(id)}">{name}</a>
      {#if faultCount !== undefined}
        <span class="muted" data-testid="challenge-solved">✓ {faultsText(faultCount)}</span>
      {/if}
    </li>
  {/each}
</ol>

<style>
  ol {
    columns: 16rem;
    margin: 0;
    padding-inline-start: 1.6rem;
  }

  li {
    padding-block: calc(var(--space-1) / 2);
    break-inside: avoid;
  }

  span {
    white-space: nowrap;
    font-size: var(--text-sm);
  }
</style>

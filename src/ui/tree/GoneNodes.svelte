<!-- Deleted ephemeral nodes, each with its session and when and why that ended. -->
<script lang="ts">
  import { endingText, type SessionEnding } from '../state/sessionEndings.ts';
  import GlossaryTerm from '../design/GlossaryTerm.svelte';
  import { timeOfDay } from '../util/timeText.ts';

  interface Props {
    endings: readonly SessionEnding[];
  }

  const { endings }: Props = $props();

  /** Maximum number of nodes listed for a session, which may have thousands. */
  const MAX_LISTED_COUNT = 100;
</script>

{#if endings.length > 0}
  <section aria-labelledby="gone-nodes" data-testid="gone-nodes">
    <h3 id="gone-nodes">Gone with their session</h3>
    <ul>
      {#each endings as ending (ending.sessionId)}
        {@const { paths } = ending}
        <li>
          <details name="gone-nodes">
            <summary>
              <time class="mono muted">{timeOfDay(ending.wallTimeMs)}</time>
              <span class="mono">{paths[0]}</span>
              {#if paths.length > 1}and {(paths.length - 1).toLocaleString('en')} more{/if}
              <span class="why">Why?</span>
            </summary>
            <p>
              An ephemeral node lives as long as the <GlossaryTerm term="session" /> that made it. Here
              {endingText(ending)}.
            </p>
            {#if paths.length > 1}
              <p>
                With it went <span class="mono">
                  {paths.slice(0, MAX_LISTED_COUNT).join(', ')}
                </span>{#if paths.length > MAX_LISTED_COUNT}&nbsp;and others{/if}.
              </p>
            {/if}
          </details>
        </li>
      {/each}
    </ul>
  </section>
{/if}

<style>
  section {
    font-size: var(--text-sm);
    overflow-wrap: anywhere;
  }

  h3 {
    font-size: var(--text-md);
  }

  ul {
    max-height: 12rem;
    margin: 0;
    padding: 0;
    overflow-y: auto;
    list-style: none;
  }

  summary {
    padding: var(--space-1) 0;
    cursor: pointer;
  }

  .why {
    color: var(--accent);
    text-decoration: underline;
  }

  p {
    margin: 0 0 var(--space-2) var(--space-4);
  }
</style>

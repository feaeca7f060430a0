<!-- Explains a server's state at the shown moment. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { lowercaseFirstLetter } from '../../events/sentence.ts';
  import { explainServerState } from '../../events/explainServerState.ts';
  import Evidence from '../explain/Evidence.svelte';
  import { nameOf } from '../state/names.ts';
  import type { ClusterState } from '../state/clusterState.svelte.ts';

  interface Props {
    cluster: ClusterState;
    sid: number;
    onclose: () => void;
  }

  const { cluster, sid, onclose }: Props = $props();

  let dialog: HTMLDialogElement;
  // Computed once, so that the answers do not change while the user reads them.
  // svelte-ignore state_referenced_locally
  const answers = explainServerState(cluster.explanations, sid);

  onMount(() => dialog.showModal());
</script>

<dialog bind:this={dialog} aria-labelledby="why-server" {onclose} data-testid="why-server">
  <h2 id="why-server">Server {sid}</h2>
  {#each answers as { question, why } (question)}
    <details name="why-server">
      <summary>
        <span class="muted">{question}</span><br />
        <strong>{nameOf(why)}</strong>
        {lowercaseFirstLetter(why.sentence)}
      </summary>
      <Evidence reason={why} />
    </details>
  {:else}
    <p class="muted">Nothing is known of this server yet.</p>
  {/each}
  <form method="dialog"><button>Close</button></form>
</dialog>

<style>
  summary {
    padding: var(--space-2) 0;
    cursor: pointer;
  }

  form {
    text-align: end;
  }
</style>

<!--
  The result of checking a data directory: the content and state of each file, and every problem with its position.
-->
<script lang="ts">
  import type { InspectionReport } from '../../inspect/data/inspection.ts';
  import Icon from '../util/Icon.svelte';
  import { sizeText } from '../util/sizeText.ts';

  interface Props {
    report: InspectionReport;
  }

  const { report }: Props = $props();

  const VERDICTS = {
    whole: { icon: 'check', word: 'whole' },
    note: { icon: 'dot', word: 'see below' },
    damaged: { icon: 'cross', word: 'damaged' },
  } as const;

  const digests = $derived.by(() => {
    const { carried, wrong, checked } = report.digests;
    if (report.txnCount === 0) return '';
    if (carried === 0) return 'No transaction carries a digest.';
    if (wrong > 0) return `${wrong} of ${carried} digests do not fit the tree.`;
    if (!checked)
      return 'Not all digests can be checked, since transactions before them are missing.';
    return `All ${carried} digests in the transactions fit the tree.`;
  });
</script>

<section class="card" aria-labelledby="files" data-testid="files">
  <h2 id="files">{report.folder === '' ? 'Files' : report.folder}</h2>
  <p role="status" data-testid="inspect-verdict">
    {report.verdict}
    {digests}
  </p>
  <div class="wide">
    <table>
      <thead>
        <tr><th>File</th><th>Holds</th><th class="number">Size</th><th>Verdict</th></tr>
      </thead>
      <tbody>
        {#each report.files as file (file.name)}
          {@const { icon, word } = VERDICTS[file.verdict]}
          <tr data-testid="file" data-verdict={file.verdict}>
            <td class="mono">{file.name}</td>
            <td>{file.holds}</td>
            {#if file.kind === 'unknown'}
              <td></td><td></td>
            {:else}
              <td class="number">{sizeText(file.sizeBytes)}</td>
              <td class={file.verdict}><Icon name={icon} /> {word}</td>
            {/if}
          </tr>
        {/each}
      </tbody>
    </table>
  </div>
  {#if report.findings.length > 0}
    <ul data-testid="findings">
      {#each report.findings as finding, index (index)}
        <li class={finding.weight}>
          <span class="mono">{finding.file}</span>
          {finding.text}
        </li>
      {/each}
    </ul>
  {/if}
</section>

<style>
  section {
    display: grid;
    gap: var(--space-3);
  }

  td:last-child {
    white-space: nowrap;
  }

  @media (max-width: 40rem) {
    th,
    td {
      padding-inline-end: var(--space-2);
    }
  }

  .whole {
    color: var(--follower);
  }

  .damaged,
  .damage {
    color: var(--danger);
    font-weight: 650;
  }

  ul {
    margin: 0;
    padding-inline-start: var(--space-4);
    font-size: var(--text-sm);
  }
</style>

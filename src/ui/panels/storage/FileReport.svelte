<!-- The result of checking a data directory: what each file contains, and every problem found in it. -->
<script lang="ts">
  import CircleCheck from '@lucide/svelte/icons/circle-check';
  import CircleX from '@lucide/svelte/icons/circle-x';
  import Info from '@lucide/svelte/icons/info';
  import type { InspectionReport } from '../../../inspect/data/inspection.ts';
  import Notice from '../../base/design/Notice.svelte';
  import { sizeText } from '../../base/util/sizeText.ts';

  interface Props {
    report: InspectionReport;
  }

  const { report }: Props = $props();

  const VERDICTS = {
    whole: { icon: CircleCheck, label: 'Intact' },
    note: { icon: Info, label: 'Note' },
    damaged: { icon: CircleX, label: 'Damaged' },
  };
</script>

<div class="stack" data-testid="files">
  {#if report.folder !== ''}<h3 class="mono" translate="no">{report.folder}</h3>{/if}
  {#if report.findings.length > 0}
    <div class="stack" data-testid="findings">
      {#each report.findings as { weight, file, text }, index (index)}
        <Notice tone={weight === 'damage' ? 'danger' : 'info'} role={null}>
          <b class="mono" translate="no">{file}</b>
          {text}
        </Notice>
      {/each}
    </div>
  {/if}
  <ul aria-label="Files">
    {#each report.files as { name, kind, holds, sizeBytes, verdict } (name)}
      {const { icon: Icon, label } = $derived(VERDICTS[verdict])}
      <li data-testid="file" data-verdict={verdict}>
        <span class={verdict} role="img" aria-label={label} title={label}><Icon /></span>
        <span class="grow">
          <b class="mono" translate="no">{name}</b>
          <span class="muted small">{holds}</span>
        </span>
        {#if kind !== 'unknown'}<span class="muted small">{sizeText(sizeBytes)}</span>{/if}
      </li>
    {/each}
  </ul>
</div>

<style>
  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }

  li {
    display: flex;
    gap: var(--space-3);
    align-items: center;
    padding-block: var(--space-2);
  }

  li + li {
    border-top: 1px solid var(--border);
  }

  h3,
  .grow {
    display: grid;
    overflow-wrap: anywhere;
  }

  .whole {
    color: var(--follower);
  }

  .damaged {
    color: var(--danger);
  }
</style>

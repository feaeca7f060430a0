<!-- Marks the cluster's panel as an earlier moment. It takes no space, so no card moves. -->
<script lang="ts">
  import History from '@lucide/svelte/icons/history';
</script>

<div class="past-frame">
  <strong role="status" data-testid="past"><History />You are viewing the past</strong>
</div>

<style>
  strong {
    position: absolute;
    z-index: 3;
    top: 0;
    left: 50%;
    display: flex;
    gap: var(--space-1);
    align-items: center;
    padding: 0 var(--space-3);
    border-radius: 0 0 0.5rem 0.5rem;
    background: var(--looking);
    color: var(--surface);
    font-size: var(--text-xs);
    line-height: 1rem;
    white-space: nowrap;
    translate: -50%;
  }

  strong :global(svg) {
    width: 1em;
    height: 1em;
  }
</style>

<!--
  Labels the diagram as an earlier moment. The label overlays a corner, so that no card moves.
-->
<script lang="ts">
  import History from '@lucide/svelte/icons/history';
</script>

<strong role="status" data-testid="past">
  <History /><span class="long">Viewing the past</span><span class="brief">Past</span>
</strong>

<style>
  strong {
    position: absolute;
    z-index: 3;
    top: 0;
    left: 0;
    display: flex;
    gap: var(--space-1);
    align-items: center;
    padding: 0.125rem var(--space-3) 0.125rem var(--space-2);
    border-radius: 0 1rem 1rem 0;
    background: var(--looking);
    color: var(--surface);
    font-size: var(--text-sm);
    pointer-events: none;
  }

  @container (width < 40rem) {
    .long {
      display: none;
    }
  }

  @container (width >= 40rem) {
    .brief {
      display: none;
    }
  }
</style>

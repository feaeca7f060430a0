<!-- A still picture of three servers, where the simulation will draw them once it has loaded. -->
<div class="still" data-testid="still-cluster">
  <p class="caption"><strong>Three servers are about to elect a leader.</strong></p>
  <div class="diagram" role="img" aria-label="Three servers, each connected to the other two">
    <svg viewBox="0 0 2 2" preserveAspectRatio="none">
      <path d="M1 0 2 2H0Z" vector-effect="non-scaling-stroke" />
    </svg>
    {#each [1, 3, 2] as sid (sid)}
      <div class="server"><strong>Server {sid}</strong><span>Looking</span></div>
    {/each}
  </div>
  <p class="muted small">Loading the simulation…</p>
</div>

<style>
  .still {
    --width: min(11.5rem, 45cqi);
    --height: clamp(4.25rem, 17cqi, 6.25rem);

    display: grid;
    grid-template-rows: 3.5rem 1fr 3rem;
    height: 100%;
    padding: var(--space-3) min(0.875rem, 2.4cqi) 0.875rem;
  }

  p {
    align-self: end;
    padding: 0 0.375rem 0.375rem;
  }

  .caption {
    align-self: start;
    font-size: 1rem;
  }

  .diagram {
    position: relative;
    display: grid;
    grid-template-columns: auto auto;
    place-content: space-between;
  }

  svg {
    position: absolute;
    inset: calc(var(--height) / 2) calc(var(--width) / 2);
    width: calc(100% - var(--width));
    height: calc(100% - var(--height));
    overflow: visible;
    fill: none;
    stroke: var(--wire);
    stroke-width: 2;
  }

  .server {
    position: relative;
    display: grid;
    grid-template-rows: auto 1fr;
    width: var(--width);
    height: var(--height);
    overflow: hidden;
    border: 1px solid var(--border);
    border-radius: 0.75rem;
    background: var(--surface);
  }

  .server:first-of-type {
    grid-column: span 2;
    justify-self: center;
  }

  .server strong {
    padding: var(--space-1) 0.625rem;
    background: var(--surface-muted);
  }

  span {
    place-self: center start;
    margin-left: 0.625rem;
    padding: 0.125rem 0.625rem;
    border-radius: 1rem;
    color: var(--looking);
    background: var(--looking-soft);
    font-size: var(--text-sm);
    font-weight: 600;
  }
</style>

<!-- A leader above two followers. public/icon.svg has the same shapes. -->
<svg viewBox="0 0 24 24" aria-hidden="true">
  <rect x="7" y="2" width="10" height="8" rx="2.5" fill="#e99a12" />
  <rect x="1" y="14" width="10" height="8" rx="2.5" />
  <rect x="13" y="14" width="10" height="8" rx="2.5" />
</svg>

<style>
  svg {
    flex: none;
    width: 1.5rem;
    fill: var(--accent);
  }
</style>

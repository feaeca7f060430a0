<!-- The one button that all spectators share in the diagram, with a dot for each. Its size does not depend on their number. -->
<script lang="ts">
  import type { DiagramServer } from './diagram.svelte.ts';
  import { type Box, boxStyle } from './geometry.ts';
  import { ROLES } from '../../base/design/roles.ts';

  interface Props {
    spectators: readonly DiagramServer[];
    box: Box;
    hasFault: (sid: number) => boolean;
    onclick: () => void;
  }

  const { spectators, box, hasFault, onclick }: Props = $props();
</script>

<li style={boxStyle(box)}>
  <button aria-haspopup="dialog" {onclick} data-testid="watchers">
    <span class="dots" style:--count={spectators.length} aria-hidden="true">
      {#each spectators as { server, status } (server.sid)}
        <span
          class={{ serving: server.serving, self: server.isSelf, faulty: hasFault(server.sid) }}
          data-testid="member"
          data-sid={server.sid}
          data-state={server.state ?? 'ABSENT'}
          data-presence={server.presence}
        >
          <!-- Programs read a member's name and role from its text. -->
          <span class="visually-hidden">
            Server {server.sid}
            {status.role === null ? status.label : ROLES[status.role].label}
          </span>
        </span>
      {/each}
    </span>
    {spectators.length} watching
  </button>
</li>

<style>
  li {
    position: absolute;
  }

  button {
    flex-direction: column;
    gap: 0.1875rem;
    width: 100%;
    height: 100%;
    min-height: 0;
    padding: 0.125rem 0.375rem 0;
    font-size: var(--text-xs);
    line-height: 1.1;
    white-space: nowrap;
  }

  .dots {
    display: flex;
    gap: min(0.1875rem, 1.5rem / var(--count));
    justify-content: center;
    width: 100%;
  }

  .dots > span {
    position: relative;
    flex: 0 1 0.5rem;
    height: 0.5rem;
    border-radius: 0.25rem;
    background: var(--wire);
    forced-color-adjust: none;
  }

  .dots > .serving {
    background: var(--observer);
  }

  .dots > .self {
    outline: 1px solid var(--accent);
    outline-offset: 1px;
  }

  .dots > .faulty {
    background: var(--danger);
  }
</style>

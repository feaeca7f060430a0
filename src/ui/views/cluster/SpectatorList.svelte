<!-- Lists the spectators of a room, each with its state and its menu. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { ServerView } from '../../../events/model/index.ts';
  import Dialog from '../../base/design/Dialog.svelte';
  import RoleBadge from '../../base/design/RoleBadge.svelte';
  import type { DiagramServer } from './diagram.svelte.ts';

  interface Props {
    spectators: readonly DiagramServer[];
    actions: Snippet<[spectator: DiagramServer]>;
    tagOf: (server: ServerView) => string | null;
    onselect: (sid: number) => void;
    onclose: () => void;
  }

  const { spectators, actions, tagOf, onselect, onclose }: Props = $props();
</script>

<Dialog title="{spectators.length} watching" {onclose} testid="watcher-list">
  <p class="muted">
    Each guest with a watch-only link runs an observer. It gets every committed write, but does not
    vote or count towards the quorum.
  </p>
  <ul>
    {#each spectators as spectator (spectator.server.sid)}
      {const { server, status } = $derived(spectator)}
      {const tag = $derived(server.isSelf ? 'this tab' : tagOf(server))}
      <li class="row" data-testid="watcher" data-sid={server.sid}>
        <button class="link" aria-haspopup="dialog" onclick={() => onselect(server.sid)}>
          Server {server.sid}
        </button>
        {#if tag !== null}
          <span class={['tag', { accent: server.isSelf }]} data-testid="server-tag">{tag}</span>
        {/if}
        <RoleBadge
          state={status.role}
          fallback={status.label}
          isFrozen={status.isFrozen === true}
        />
        <span class={['grow small', status.fault === null ? 'muted' : 'error']}>
          {status.fault ?? (status.zxid === undefined ? status.line : '')}
        </span>
        {@render actions(spectator)}
      </li>
    {/each}
  </ul>
</Dialog>

<style>
  ul {
    margin: 0;
    padding: 0;
  }

  li {
    min-height: 2.5rem;
    padding-block: var(--space-1);
    border-top: 1px solid var(--border);
  }
</style>

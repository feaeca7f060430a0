<!-- This tab's server in large type: its sid, role, leader, epoch and zxid. -->
<script lang="ts">
  import type { TabServerStatus } from '../../room/membership/admin.ts';
  import { zxidToString } from '../../core/wire/ids.ts';
  import GlossaryText from '../design/GlossaryText.svelte';
  import RoleMark from './RoleMark.svelte';

  interface Props {
    status: TabServerStatus;
  }

  const { status }: Props = $props();

  const leader = $derived(
    status.leader === null
      ? 'none'
      : status.leader === status.sid
        ? 'this server'
        : `server ${status.leader}`,
  );
</script>

<section aria-labelledby="who-am-i" data-testid="who-am-i" translate="no">
  <h2 id="who-am-i">
    <span class="muted">This tab is</span>
    <span data-testid="my-sid">Server {status.sid}</span>
  </h2>
  <p role="status" data-testid="my-state" data-state={status.state}>
    <RoleMark state={status.stopped === null ? status.state : null} without="Stopped" />
  </p>
  <dl>
    <div>
      <dt>Leader</dt>
      <dd data-testid="my-leader">{leader}</dd>
    </div>
    <div>
      <dt><GlossaryText text="Epoch" /></dt>
      <dd class="mono" data-testid="my-epoch">{status.epoch}</dd>
    </div>
    <div>
      <dt><GlossaryText text="Last zxid" /></dt>
      <dd class="mono" data-testid="my-zxid">{zxidToString(status.zxid)}</dd>
    </div>
  </dl>
</section>

<style>
  section,
  dl {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-1) var(--space-4);
    align-items: center;
  }

  h2 {
    display: grid;
    line-height: 1.2;
  }

  h2 [data-testid],
  p {
    font-size: var(--text-xl);
    line-height: 1.2;
  }

  h2 .muted,
  dt {
    font-size: var(--text-sm);
    font-weight: 400;
    line-height: 1.2;
  }

  dl {
    margin: 0;
  }

  dt {
    color: var(--text-muted);
  }

  dd {
    margin: 0;
    font-weight: 600;
  }

  @container (max-width: 96rem) {
    /* The ensemble shows this too. */
    dl {
      display: none;
    }
  }
</style>

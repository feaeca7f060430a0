<!-- A node's stat, and the session of an ephemeral node. -->
<script lang="ts">
  import type { Member } from '../../room/membership/admin.ts';
  import type { SessionId } from '../../core/wire/ids.ts';
  import FactList from '../design/FactList.svelte';
  import type { SessionSource } from '../state/roomSessions.ts';
  import { statFacts } from '../util/statFacts.ts';
  import OwnerText from './OwnerText.svelte';
  import type { SelectedNode } from './treeState.svelte.ts';

  interface Props {
    node: SelectedNode;
    members: readonly Member[];
    ownSession: SessionId;
    sessions: SessionSource;
  }

  const { node, members, ownSession, sessions }: Props = $props();

  const owner = $derived(node.stat.ephemeralOwner);
</script>

{#if owner !== 0n}
  {#key owner}<OwnerText {owner} {members} {ownSession} {sessions} />{/key}
{/if}
<FactList facts={statFacts(node.stat)} testId="stat" />

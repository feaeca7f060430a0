<!--
  A guest's side of **Show to guests**. Opens the replay that the host is showing, or offers it in a
  notice. The component stays mounted until the host stops showing.
-->
<script lang="ts">
  import { onDestroy, untrack } from 'svelte';
  import { buildReferencedReplay, findReferencedStep } from '../../../events/narration/index.ts';
  import type { ShownReplay } from '../../../room/control/shownReplays.ts';
  import Notice from '../../base/design/Notice.svelte';
  import { isUserBusy } from '../../base/util/isUserBusy.ts';
  import type { ClusterState } from '../../state/clusterState.svelte.ts';
  import type { HostsStep } from '../../state/replays.svelte.ts';

  interface Props {
    cluster: ClusterState;
    reference: ShownReplay['replay'];
    onfollow: (isFollowing: boolean) => void;
    /** The host has stopped showing while this page followed. */
    onend: () => void;
  }

  const { cluster, reference, onfollow, onend }: Props = $props();

  const NOUNS = { election: 'an election', join: 'a catch-up', write: 'a write' } as const;

  // The page's cluster never changes.
  // svelte-ignore state_referenced_locally
  const { replays, playhead } = cluster;

  /** Null while this tab lacks the events. */
  let built: ReturnType<typeof buildReferencedReplay> = $state.raw(null);
  let builtKey = '';
  /** Becomes false when the guest leaves, or is busy when the replay would open. */
  let wantsToFollow = true;
  let step: HostsStep | null = $state.raw(null);

  const subjectKey = $derived(JSON.stringify([reference.kind, reference.event]));
  const isFollowing = $derived(replays.request?.readHostsStep !== undefined);
  const lacksEvents = $derived(built === null);
  const isLoading = $derived(cluster.loadingUntilMs !== null);

  /** A focused field counts as busy even if it is empty, because the replay may cover the field. */
  const isBusy = (): boolean =>
    isUserBusy() ||
    document.activeElement?.matches(
      'textarea, input:is([type=text], [type=search], :not([type]))',
    ) === true;

  function follow(): void {
    const first = step;
    if (built === null || first === null) return;
    wantsToFollow = true;
    replays.open(built.subject, true, () => step ?? first);
  }

  function leave(): void {
    if (replays.request?.readHostsStep === undefined) return;
    replays.request = null;
    playhead.live();
  }

  function update(): void {
    const isNew = builtKey !== subjectKey;
    const wasFollowing = isFollowing;
    // If the replay was open and is now closed, the guest has closed it, so stop following the
    // host.
    if (step !== null && !wasFollowing) wantsToFollow = false;
    // Rebuild the replay for each step, because more of its events may have arrived. While the past
    // is loading, the replay would have gaps, so it is not built.
    const latest = isLoading ? null : buildReferencedReplay(cluster.timeline, reference);
    built = latest ?? (isNew ? null : built);
    builtKey = subjectKey;
    if (built === null) {
      step = null;
      return leave();
    }
    step = { replay: built.replay, ...findReferencedStep(built.replay, reference) };
    if (wasFollowing ? isNew : wantsToFollow && !isBusy()) follow();
  }

  $effect(() => {
    void [reference, isLoading];
    // While the replay's events are missing, try again whenever new events arrive.
    if (lacksEvents) void cluster.version;
    untrack(update);
  });
  $effect(() => {
    const isOn = isFollowing;
    untrack(() => onfollow(isOn));
  });

  onDestroy(() => {
    if (replays.request?.readHostsStep !== undefined) onend();
    leave();
    onfollow(false);
  });
</script>

{#if built === null}
  <Notice data-testid="host-shows">
    {#if isLoading}
      The host is showing {NOUNS[reference.kind]}. This tab is still loading the room’s past.
    {:else}
      The host is showing {NOUNS[reference.kind]} that this tab has no record of.
    {/if}
  </Notice>
{:else if !isFollowing}
  <Notice data-testid="host-shows">
    The host is showing {NOUNS[reference.kind]}.
    {#snippet actions()}
      <button class="small" onclick={follow} data-testid="follow-host">Follow the host</button>
    {/snippet}
  </Notice>
{:else if step?.isExact === false}
  <Notice data-testid="host-shows">This tab has no record of the host’s current step.</Notice>
{/if}

<!-- The demo on a phone: its name, the colour, and its turn with the lock. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { type DemoWorld, PHONE_TURN_MS } from '../../room/demo/participant.ts';
  import { Phone } from '../../room/demo/phone.ts';
  import { ANY_SERVER } from '../../room/session/roomClient.ts';
  import { toCssColour } from './colours.ts';

  const { world }: { world: DemoWorld } = $props();

  const TEXTS = {
    none: ['You are online', 'Only one client can hold the lock at a time.', 'Queue for the lock'],
    waiting: [
      'You are in the queue',
      'You are watching the client ahead of you.',
      'Leave the queue',
    ],
    holding: [
      'You have the lock',
      `It is yours for ${PHONE_TURN_MS / 1000} s. Turn on airplane mode, and see who is next.`,
      'Pass it on',
    ],
  } as const;

  // The page's room never changes.
  // svelte-ignore state_referenced_locally
  const phone = new Phone(world, [ANY_SERVER], () => (shown = read()));
  let shown = $state.raw(read());

  const [title, text, button] = $derived(TEXTS[shown.turn]);

  function read(): Pick<Phone, 'name' | 'colour' | 'turn' | 'isOnline'> &
    Pick<Phone['participant'], 'error' | 'isStopped'> {
    const {
      name,
      colour,
      turn,
      isOnline,
      participant: { error, isStopped },
    } = phone;
    return { name, colour, turn, isOnline, error, isStopped };
  }

  onMount(() => () => phone.participant.stop());
</script>

{#if !shown.isStopped}
  <section
    class={{ holding: shown.isOnline && shown.turn === 'holding' }}
    style:--colour={toCssColour(shown.colour)}
    data-testid="phone-demo"
    data-colour={shown.colour}
    data-name={shown.name}
  >
    <b>{shown.name === null ? 'Joining the demo…' : `You are ${shown.name}`}</b>
    <div role="status">
      {#if shown.error !== null}
        <p>This phone cannot take part ({shown.error}). It keeps trying.</p>
      {:else if shown.isOnline}
        <h2>{title}</h2>
        <p>{text}</p>
      {:else if shown.name !== null}
        <h2>You are offline</h2>
        <p>You keep your place until your session expires.</p>
      {/if}
    </div>
    <button
      class="large"
      disabled={!shown.isOnline}
      onclick={() => (shown.turn === 'none' ? phone.queue() : phone.leave())}
    >
      {button}
    </button>
  </section>
{/if}

<style>
  section {
    display: grid;
    gap: var(--space-4);
    align-content: space-between;
    min-height: 55vh;
    padding: var(--space-4);
    border: 0.5rem solid var(--colour);
    border-radius: 1.25rem;
    background: linear-gradient(#ffffffe6, #ffffffe6) var(--colour);
    color: var(--colour);
    font-size: 1rem;
    text-align: center;
  }

  .holding {
    background: var(--colour);
    color: #fff;
  }

  h2 {
    margin-bottom: var(--space-2);
    font-size: 2.25rem;
    line-height: 1.1;
  }
</style>

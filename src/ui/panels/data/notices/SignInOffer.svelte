<!-- The Sign in button that follows each refusal by an ACL. It opens the form in its own place. -->
<script lang="ts">
  import type { TreeState } from '../state/treeState.svelte.ts';
  import SignInForm from './SignInForm.svelte';

  const { tree, onsignedin }: { tree: TreeState; onsignedin?: () => void } = $props();

  let isOpen = $state(false);

  function close(): void {
    isOpen = false;
    onsignedin?.();
  }
</script>

<div>
  {#if isOpen}
    <SignInForm {tree} isFocused onsignedin={close} />
  {:else}
    <button type="button" class="link" onclick={() => (isOpen = true)} data-testid="sign-in">
      Sign in
    </button>
  {/if}
</div>

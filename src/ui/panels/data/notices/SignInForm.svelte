<!-- Signs this tab's session in as a user. -->
<script lang="ts">
  import { problemOf } from '../../../views/znodes/problemText.ts';
  import type { TreeState } from '../state/treeState.svelte.ts';

  interface Props {
    tree: TreeState;
    isFocused?: boolean;
    onsignedin: () => void;
  }

  const { tree, isFocused = false, onsignedin }: Props = $props();
  const uid = $props.id();

  let credential = $state('');
  let status = $state('');

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    // The Create form can contain this one.
    event.stopPropagation();
    const problem = await problemOf(() => tree.signIn(credential));
    status = problem ?? `Signed in as ${tree.signedInUser}.`;
    if (problem !== null) return;
    credential = '';
    onsignedin();
  }
</script>

<form class="field" onsubmit={submit}>
  <label for={uid}>Sign this tab in as a user</label>
  <div class="row">
    <input
      id={uid}
      class="mono grow"
      bind:value={credential}
      placeholder="user:password"
      pattern="[^:]+:.+"
      title="user:password"
      required
      autocapitalize="off"
      autocomplete="off"
      spellcheck="false"
      data-testid="acl-credential"
      {@attach (input) => void (isFocused && input.focus())}
    />
    <button data-testid="acl-sign-in">Sign in</button>
  </div>
  <p class="muted small" role="status">{status}</p>
</form>

<style>
  input {
    flex: 1 1 8rem;
    width: 0;
  }
</style>

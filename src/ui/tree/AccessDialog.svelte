<!-- Edits the access list of a node, or of all nodes below it too. Counts these before it changes them. -->
<script lang="ts">
  import { generateDigest } from '../../core/tree/authenticationProviders.ts';
  import { type ACL, Perms } from '../../core/wire/dataRecords.ts';
  import Icon from '../util/Icon.svelte';
  import { PERMISSIONS } from '../util/acl.ts';
  import ErrorText from '../design/ErrorText.svelte';
  import { userWithoutHash } from './access.ts';
  import { DryRun } from './dryRun.svelte.ts';
  import { problemOf } from '../znodes/problemText.ts';
  import { pathsBelow, setAccess } from './subtree.ts';
  import type { TreeState } from './treeState.svelte.ts';
  import WorkBar from '../scheduling/WorkBar.svelte';

  interface Props {
    tree: TreeState;
  }

  const { tree }: Props = $props();

  /** The schemes that a room's servers know. */
  const SCHEMES = ['world', 'auth', 'digest', 'ip'];
  /** The id of a hashed digest: a user, and 20 bytes in base64. */
  const HASHED = /^[^:]*:[A-Za-z0-9+/]{27}=$/;

  /** Its plan is the paths of the nodes that would get the list. */
  const dryRun = new DryRun<readonly string[]>();
  let dialog: HTMLDialogElement;
  let path = $state('');
  let entries: { scheme: string; id: string; perms: number }[] = $state([]);
  let recursive = $state(false);
  let credential = $state('');
  /** The user as which this page has signed in last. */
  let signedInAs: string | null = $state(null);

  export async function open(): Promise<void> {
    path = tree.shownPath;
    recursive = false;
    credential = '';
    signedInAs = null;
    dialog.showModal();
    await read();
  }

  async function read(): Promise<void> {
    entries = [];
    await dryRun.prepare(async () => {
      const { acl } = await tree.client.getACL(path);
      entries = (acl ?? []).map(({ perms, id }) => ({ ...id, perms }));
    });
  }

  /** Adds a user to the page's own session, which may then be allowed to see more. */
  async function signIn(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    dryRun.problem = await problemOf(() => tree.client.addAuth('digest', credential));
    if (dryRun.problem !== null) return;
    signedInAs = credential.replace(/:.*/s, '');
    credential = '';
    // A user who may change the list is shown the hashes of passwords, which must not be replaced by an x.
    if (entries.length === 0 || userWithoutHash(acl()) !== null) await read();
    await tree.select(path);
  }

  const acl = (): readonly ACL[] =>
    entries.map(({ scheme, id, perms }) => ({ perms, id: { scheme, id } }));

  const preview = (): Promise<void> =>
    dryRun.preview('Counting the nodes below', (work) =>
      recursive ? pathsBelow(tree.client, path, work) : Promise.resolve([path]),
    );

  async function apply(): Promise<void> {
    const done = await dryRun.carryOut(
      'Setting access lists',
      (paths) => paths.length,
      (paths, work) => setAccess(tree.client, paths, acl(), work),
    );
    if (done) dialog.close();
  }
</script>

<dialog bind:this={dialog} aria-labelledby="access-title" onclose={() => dryRun.work.cancel()}>
  <h2 id="access-title">Who may do what with <span class="mono">{path}</span></h2>
  <table>
    <thead>
      <tr>
        <th>Scheme</th>
        <th>Id</th>
        {#each PERMISSIONS as { letter, meaning } (letter)}<th>
            <abbr title={meaning}>{letter}</abbr>
          </th>{/each}
        <th><span class="visually-hidden">Remove</span></th>
      </tr>
    </thead>
    <tbody>
      {#each entries as entry, index (index)}
        <tr data-testid="acl-entry">
          <td>
            <input
              aria-label="Scheme"
              list="schemes"
              bind:value={entry.scheme}
              oninput={() => dryRun.inputChanged()}
            />
          </td>
          <td>
            <input
              aria-label="Id"
              class="mono"
              bind:value={entry.id}
              oninput={() => dryRun.inputChanged()}
            />
          </td>
          {#each PERMISSIONS as { letter, bit, meaning } (letter)}
            <td class="may">
              <label>
                <input
                  type="checkbox"
                  aria-label="{meaning} ({letter})"
                  checked={(entry.perms & bit) !== 0}
                  onchange={() => {
                    entry.perms ^= bit;
                    dryRun.inputChanged();
                  }}
                />
                <span aria-hidden="true">{letter}</span>
              </label>
            </td>
          {/each}
          <td class="remove">
            <button
              aria-label="Remove {entry.scheme}:{entry.id}"
              onclick={() => {
                entries.splice(index, 1);
                dryRun.inputChanged();
              }}
            >
              <Icon name="cross" />
            </button>
          </td>
        </tr>
      {/each}
    </tbody>
  </table>
  <datalist id="schemes">
    {#each SCHEMES as scheme (scheme)}<option value={scheme}></option>{/each}
  </datalist>
  {#each entries as entry, index (index)}
    {#if entry.scheme === 'digest' && entry.id.includes(':') && !HASHED.test(entry.id)}
      <p class="row" role="status">
        <span><code>{entry.id}</code> lets nobody in before its password is hashed.</span>
        <button
          onclick={() => {
            entry.id = generateDigest(entry.id);
            dryRun.inputChanged();
          }}
          data-testid="acl-hash"
        >
          Hash it
        </button>
      </p>
    {/if}
  {/each}
  <div class="row">
    <button
      onclick={() => {
        entries.push({ scheme: 'world', id: 'anyone', perms: Perms.READ });
        dryRun.inputChanged();
      }}
    >
      Add somebody
    </button>
    <label class="row">
      <input
        type="checkbox"
        bind:checked={recursive}
        onchange={() => dryRun.inputChanged()}
        data-testid="acl-recursive"
      />
      all nodes below it too
    </label>
  </div>
  <p class="muted">
    {#each PERMISSIONS as { letter, meaning }, index (letter)}{index > 0 ? ', ' : ''}<strong>
        {letter}
      </strong>
      {meaning}{/each}. For the scheme digest type <code>user:password</code> and let it be hashed;
    <code>auth</code> stands for everybody you are signed in as.
  </p>
  <form class="row" onsubmit={signIn}>
    <label class="row">
      Sign in as
      <input
        class="mono"
        bind:value={credential}
        placeholder="user:password"
        pattern="[^:]+:.+"
        title="user:password"
        required
        autocomplete="off"
        spellcheck="false"
        data-testid="acl-credential"
      />
    </label>
    <button data-testid="acl-prove">Sign in</button>
    <span role="status">
      {signedInAs === null ? '' : `This page may now do what ${signedInAs} may.`}
    </span>
  </form>
  <WorkBar work={dryRun.work} />
  {#if dryRun.problem !== null}<ErrorText>{dryRun.problem}</ErrorText>{/if}
  {#if dryRun.plan !== null}
    <p role="status" data-testid="acl-reach">
      {dryRun.plan.length === 1 ? 'One node gets' : `${dryRun.plan.length} nodes get`} this list; there
      is no undo.
      {#if entries.every(({ perms }) => (perms & Perms.ADMIN) === 0)}
        <strong>Nobody could change it again.</strong>
      {/if}
    </p>
  {/if}
  <div class="row">
    {#if dryRun.plan === null}
      <button
        class="primary"
        disabled={dryRun.work.running !== null}
        onclick={preview}
        data-testid="acl-look"
      >
        See what it would change
      </button>
    {:else}
      <button
        class="danger"
        disabled={dryRun.work.running !== null}
        onclick={apply}
        data-testid="acl-apply"
      >
        Set it on {dryRun.plan.length === 1 ? 'this node' : `all ${dryRun.plan.length}`}
      </button>
    {/if}
    <button onclick={() => dialog.close()}>Close</button>
  </div>
</dialog>

<style>
  dialog {
    width: min(46rem, calc(100vw - 2rem));
  }

  form input {
    width: 14rem;
  }

  td {
    vertical-align: middle;
  }

  td:nth-child(1) {
    width: 7rem;
  }

  .may label {
    display: inline-flex;
    gap: var(--space-1);
    align-items: center;
    min-height: 2rem;
  }

  .may span {
    display: none;
  }

  /* On a narrow screen an entry takes two rows, and each checkbox has its letter beside it. */
  @media (max-width: 40rem) {
    thead {
      display: none;
    }

    table,
    tbody {
      display: block;
    }

    tr {
      display: grid;
      grid-template-columns: repeat(6, auto);
      gap: var(--space-1) var(--space-2);
      padding-block: var(--space-2);
      border-bottom: 1px solid var(--border);
    }

    td {
      width: auto;
      padding: 0;
    }

    td:nth-child(1) {
      grid-column: span 2;
      width: auto;
    }

    td:nth-child(2) {
      grid-column: span 4;
    }

    .may span {
      display: inline;
    }

    .remove {
      text-align: end;
    }
  }
</style>

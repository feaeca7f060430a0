<!-- A notice's button that downloads this server's data directory. -->
<script lang="ts">
  import { onDestroy } from 'svelte';
  import { errorMessage } from '../../../core/base/errors.ts';
  import type { Admin } from '../../../room/membership/admin.ts';
  import type { StorageState } from '../../panels/storage/storageState.svelte.ts';
  import { loadPart } from '../../base/util/loadPart.ts';

  interface Props {
    server: Admin;
    onerror: (message: string | null) => void;
  }

  const { server, onerror }: Props = $props();

  let storage: StorageState | null = null;

  async function download(): Promise<void> {
    try {
      const [{ makeStorageWorker }, state] = await Promise.all([
        loadPart('the storage tools', () => import('../../panels/storage/makeStorageWorker.ts'), {
          isAction: true,
        }),
        loadPart('the storage tools', () => import('../../panels/storage/storageState.svelte.ts'), {
          isAction: true,
        }),
      ]);
      storage ??= new state.StorageState(server, makeStorageWorker);
      await storage.download();
      // The next step may discard this copy of the data, so the user must be told if the zip is not
      // a usable backup.
      onerror(storage.error ?? storage.refusal);
    } catch (caught) {
      onerror(errorMessage(caught));
    }
  }

  onDestroy(() => storage?.close());
</script>

<button class="small" onclick={download}>Download this copy</button>

<!-- Copies the code as a Vitest file, and says how to run it. -->
<script lang="ts">
  import CopyDialog from '../../../../ui/base/design/CopyDialog.svelte';
  import { docsUrl } from '../../../../ui/base/util/pageUrl.ts';
  import type { CodeSession } from './codeSession.svelte.ts';
  import { formatVitestFile } from './vitestFile.ts';

  interface Props {
    session: CodeSession;
    onclose: () => void;
  }

  const { session, onclose }: Props = $props();
  const { exercise, code, options } = $derived(session);
</script>

<CopyDialog
  title="Vitest test"
  text={formatVitestFile(exercise, code, options)}
  testid="vitest-file"
  {onclose}
>
  <p class="muted">
    Save it as <code>{exercise.id}.test.ts</code> in a project that has Vitest and
    <a href={docsUrl('testing-with-tabkeeper')} target="_blank">Tabkeeper</a>, then run
    <code>npx vitest run</code>. It repeats this page’s search.
    {#if session.shared !== null}
      <strong>Node has no sandbox, so read this code before you run it.</strong>
    {/if}
  </p>
</CopyDialog>

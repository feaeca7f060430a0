<!-- Shows an exercise's solution, and offers to put it into the editor. -->
<script lang="ts">
  import Dialog from '../../../../ui/base/design/Dialog.svelte';
  import CodeEditor from './editor/CodeEditor.svelte';

  interface Props {
    solution: string;
    onuse: (code: string) => void;
    onclose: () => void;
  }

  const { solution, onuse, onclose }: Props = $props();

  function use(): void {
    onuse(solution);
    onclose();
  }
</script>

<Dialog title="Solution" {onclose} isWide>
  <div class="panel"><CodeEditor code={solution} label="Solution" testid="solution" /></div>
  {#snippet footer()}
    <span class="grow small muted">Your code moves to Earlier drafts, in the exercise menu.</span>
    <button class="primary" onclick={use} data-testid="use-solution">Use this solution</button>
  {/snippet}
</Dialog>

<!--
  A button to choose files. The field is emptied after each choice, because a browser reports no
  change when the same files are chosen again.
-->
<script lang="ts">
  interface Props {
    label: string;
    accept?: string;
    multiple?: boolean;
    class?: string;
    testid: string;
    onchoose: (files: readonly File[]) => void;
  }

  const { label, accept, multiple = false, class: variant, testid, onchoose }: Props = $props();

  let field: HTMLInputElement;

  function choose(): void {
    const files = [...(field.files ?? [])];
    field.value = '';
    if (files.length > 0) onchoose(files);
  }
</script>

<button type="button" class={variant} onclick={() => field.click()}>{label}</button>
<input
  bind:this={field}
  type="file"
  hidden
  {accept}
  {multiple}
  onchange={choose}
  data-testid={testid}
/>

<!-- Shown in place of a part of the page whose code could not be loaded. -->
<script lang="ts">
  interface Props {
    /** The part's name, as the start of a sentence. */
    what: string;
  }

  const { what }: Props = $props();
</script>

<p role="alert">
  {what} could not be loaded. Reload the page once its address can be reached: until then a server in
  this tab goes on all the same.
</p>

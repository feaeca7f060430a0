<!-- Shown in place of a part of the page whose code failed to load. -->
<script lang="ts">
  import ErrorText from './ErrorText.svelte';
</script>

<div class="padded">
  <ErrorText>This part of the page failed to load. Check your connection, then reload.</ErrorText>
</div>

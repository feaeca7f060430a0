<!-- Turns the questions that come by themselves off, and on again. -->
<script lang="ts">
  import { asking } from './guessState.svelte.ts';
</script>

<label class="row">
  <input type="checkbox" bind:checked={asking.isOn} data-testid="ask-me" />
  Ask me questions while I watch
</label>

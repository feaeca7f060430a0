<!-- Paragraphs of a lesson, with code, bold terms and definitions. The text is never interpreted as HTML. -->
<script lang="ts">
  import { PATH_PATTERN, ZXID_PATTERN } from '../../../lessons/mentions.ts';
  import { splitAtTerms, type Term } from '../../../../../ui/base/design/glossary.ts';
  import GlossaryTerm from '../../../../../ui/base/design/GlossaryTerm.svelte';

  interface Props {
    paragraphs: readonly string[];
  }

  const { paragraphs }: Props = $props();

  interface Part {
    readonly text: string;
    readonly kind: 'plain' | 'code' | 'bold' | Term;
  }

  const MARKUP = new RegExp(
    `(\`[^\`]+\`|\\*\\*[^*]+\\*\\*|${PATH_PATTERN.source}|${ZXID_PATTERN.source})`,
  );

  const parsed = $derived.by(() => {
    // Only a term's first use links to its definition. A term that this text defines itself, in
    // bold, gets no link.
    const linked = paragraphs
      .flatMap((text) => text.match(/\*\*[^*]+\*\*/g) ?? [])
      .flatMap((bold) => splitAtTerms(`a ${bold.slice(2, -2)}`).map(({ term }) => term));
    const parsePlain = (plain: string): Part[] =>
      splitAtTerms(plain).map(({ text, term }) => {
        const isNew = term !== null && !linked.includes(term);
        if (isNew) linked.push(term);
        return { text, kind: isNew ? term : 'plain' };
      });
    return paragraphs.map((paragraph) =>
      paragraph.split(MARKUP).flatMap((text, index): Part[] => {
        if (index % 2 === 0) return parsePlain(text);
        if (text.startsWith('**')) return [{ text: text.slice(2, -2), kind: 'bold' }];
        return [{ text: text.replaceAll('`', ''), kind: 'code' }];
      }),
    );
  });
</script>

{#snippet part({ text, kind }: Part)}
  {#if kind === 'plain'}
    {text}
  {:else if kind === 'code'}
    <code translate="no">{text}</code>
  {:else if kind === 'bold'}
    <strong>{text}</strong>
  {:else}
    <GlossaryTerm term={kind} {text} />
  {/if}
{/snippet}

{#each parsed as parts, paragraphIndex (paragraphIndex)}
  <p>
    {#each parts as each, index (index)}{@render part(each)}{/each}
  </p>
{/each}

<style>
  p {
    overflow-wrap: break-word;
  }
</style>

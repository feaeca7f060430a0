<!-- The frame of a lesson's or challenge's text: the course menu above it, and the buttons below it. -->
<script lang="ts">
  import CircleCheck from '@lucide/svelte/icons/circle-check';
  import Circle from '@lucide/svelte/icons/circle';
  import Flag from '@lucide/svelte/icons/flag';
  import LayoutList from '@lucide/svelte/icons/layout-list';
  import MenuIcon from '@lucide/svelte/icons/menu';
  import type { Snippet } from 'svelte';
  import type { HTMLAttributes } from 'svelte/elements';
  import Menu from '../../../../ui/base/design/Menu.svelte';
  import type { MenuItem } from '../../../../ui/base/design/menuItems.ts';
  import { CHAPTERS } from './course.ts';
  import { challengeFragment, lessonFragment } from '../../../../ui/base/util/learnLinks.ts';
  import { progress } from './progress.svelte.ts';

  interface Props extends HTMLAttributes<HTMLElement> {
    chapterTitle: string;
    /** The place in the chapter, such as "3 of 6". */
    position: string;
    hasMenu: boolean;
    /** Controls at the right end of the header. */
    tools?: Snippet;
    /** A line that stays in view above the footer. */
    pinned?: string | null;
    footer: Snippet;
    children: Snippet;
  }

  const {
    chapterTitle,
    position,
    hasMenu,
    tools,
    pinned = null,
    footer,
    children,
    ...rest
  }: Props = $props();

  const items: readonly MenuItem[] = $derived([
    { label: 'Course overview', icon: LayoutList, href: '#learn' },
    ...CHAPTERS.map(({ title, lessons, quizzes, challenges }) => ({
      heading: title,
      items: [
        ...[...lessons, ...quizzes].map(({ id, lesson }) => ({
          label: lesson.title,
          icon: progress.isFinished(id) ? CircleCheck : Circle,
          href: lessonFragment(id),
        })),
        ...challenges.map(({ id, name }) => ({
          label: `Challenge: ${name}`,
          icon: progress.getScore(id) === null ? Flag : CircleCheck,
          href: challengeFragment(id),
        })),
      ],
    })),
  ]);
</script>

<section {...rest}>
  <header>
    {#if hasMenu}
      <Menu label="Lessons" {items} align="start" testid="lessons-button"><MenuIcon /></Menu>
    {/if}
    <p class={['grow', { indented: !hasMenu }]}>
      <span class="muted">{chapterTitle}{position === '' ? '' : ' /'}</span>
      <strong>{position}</strong>
    </p>
    {@render tools?.()}
  </header>
  <div class="scroll prose">{@render children()}</div>
  {#if pinned !== null}
    <p class="pinned" aria-hidden="true" data-testid="pinned-question">{pinned}</p>
  {/if}
  <footer>{@render footer()}</footer>
</section>

<style>
  section {
    display: flex;
    flex: 1;
    flex-direction: column;
    min-height: 0;
    container-type: size;
  }

  header,
  footer {
    display: flex;
    flex: none;
    gap: var(--space-1);
    align-items: center;
  }

  header {
    min-height: 2.5625rem;
    padding: 0 var(--space-2);
    border-bottom: 1px solid var(--border);
  }

  .pinned {
    flex: none;
    padding: var(--space-1) var(--space-4) 0;
    border-top: 1px solid var(--border);
    font-weight: 650;
    line-height: 1.25;
  }

  .indented {
    padding-left: var(--space-4);
  }

  .prose {
    display: flex;
    flex-direction: column;
    gap: var(--space-3);
    padding: var(--space-6) var(--space-6) var(--space-2);
    font-size: var(--text-prose);
    line-height: 1.55;
  }

  .prose > :global(*) {
    flex: none;
  }

  .prose :global(h1) {
    outline: none;
    font-size: var(--text-xl);
    font-weight: 700;
    letter-spacing: -0.02em;
    line-height: 1.2;
    overflow-wrap: anywhere;
  }

  footer {
    gap: var(--space-3);
    justify-content: space-between;
    padding: var(--space-3) var(--space-4);
    white-space: nowrap;
  }

  @container (max-height: 32rem) {
    .prose {
      gap: var(--space-2);
      padding: var(--space-3) var(--space-4) var(--space-1);
      font-size: var(--text-md);
      line-height: 1.4;
    }

    .prose :global(h1) {
      font-size: 1rem;
    }

    footer {
      padding: var(--space-2) var(--space-3);
    }
  }

  @container (max-height: 18rem) {
    header {
      min-height: 2.125rem;
    }

    .prose {
      padding-top: var(--space-1);
    }

    footer {
      padding-block: var(--space-1);
    }
  }
</style>

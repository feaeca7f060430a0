<!-- A lesson in the place of the lab's panels, with what it needs of the lab. -->
<script lang="ts">
  import type { SceneEnd, PlayedScript, Script } from '../../lab/scenes/scenes.ts';
  import LessonPanel from '../learn/LessonPanel.svelte';
  import type { OpenLesson } from '../learn/openLesson.ts';
  import { askOnce } from './askOnce.ts';
  import { describeClient } from './clients/clientViews.ts';
  import type { LabState } from './labState.svelte.ts';

  interface Props {
    lab: LabState;
    lesson: OpenLesson;
    /** Told what the ring should say of each server. */
    onlines: (lines: ReadonlyMap<number, readonly string[]>) => void;
    onclose: () => void;
  }

  const { lab, lesson, onlines, onclose }: Props = $props();

  const { clients } = $derived(lab);
  const people = $derived(clients.map(describeClient));
  let stop: SceneEnd | null = $state.raw(null);

  $effect(() => {
    onlines(new Map(lab.cluster.servers.map(({ sid }) => [sid, linesAt(sid)] as const)));
  });

  /** What that server has in its notes and on its disk, and who is connected to it. */
  function linesAt(sid: number): readonly string[] {
    const names = clients.filter(({ server }) => server === sid).map(({ name }) => name);
    return [
      notesOf(sid),
      savedOf(sid),
      names.length > 0 ? `serves ${names.join(' and ')}` : '',
    ].filter((line) => line !== '');
  }

  function notesOf(sid: number): string {
    const at = stop?.trees.sids.indexOf(sid) ?? -1;
    const notes = (stop?.trees.rows ?? []).flatMap(({ path, data }) => {
      const text = data[at] ?? null;
      return text === null ? [] : [`${path} ${text}`];
    });
    return notes.join(', ');
  }

  /** Nobody can read it there yet. A phone has space for 15 letters below a server. */
  function savedOf(sid: number): string {
    const saved = [...(stop?.onlyOnDisk.get(sid) ?? [])].map(
      ([path, data]) => `${path} ${data ?? 'deleted'}`,
    );
    return saved.length > 0 ? `disk: ${saved.join(', ')}` : '';
  }

  const play = (script: Script): Promise<PlayedScript> =>
    askOnce((tasks) => tasks.playScenes(script));
</script>

{#key lesson}
  <LessonPanel {lab} {play} {people} {...lesson} onstop={(now) => (stop = now)} {onclose} />
{/key}

/**
 * Keeps a browser from stopping a hidden tab's server. Safari on macOS suspends a hidden tab with
 * its Worker after a few minutes, and Chrome's Memory Saver discards the tab. Both browsers exempt
 * a page that changes its own title.
 */

/**
 * Safari ignores a title change within 5 s of the load or the last click. Both happen before this
 * delay starts.
 */
const MARK_AFTER_MS = 6_000;
const MARK_FOR_MS = 1_000;
/** Appended to the title, where a tab strip usually cuts it off. */
const MARK = '.';

/**
 * Only the main frame's title counts, and changing it also protects the servers in frames. Returns
 * a function that stops the title changes.
 */
export function keepHiddenTabRunning(): () => void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let unmarked: string | null = null;

  function mark(): void {
    unmarked = document.title;
    document.title = unmarked + MARK;
    timer = setTimeout(unmark, MARK_FOR_MS);
  }

  function unmark(): void {
    clearTimeout(timer);
    // Restore the title only if it is still the marked one. A change of role may have replaced it
    // meanwhile.
    if (unmarked !== null && document.title === unmarked + MARK) document.title = unmarked;
    unmarked = null;
  }

  function restart(): void {
    unmark();
    if (document.hidden) timer = setTimeout(mark, MARK_AFTER_MS);
  }

  restart();
  document.addEventListener('visibilitychange', restart);
  return () => {
    document.removeEventListener('visibilitychange', restart);
    unmark();
  };
}

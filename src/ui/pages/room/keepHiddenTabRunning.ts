/**
 * Keeps a browser from stopping a hidden tab's server. Safari on macOS suspends a hidden tab with its Worker after a few
 * minutes, and Chrome's Memory Saver discards it. Both spare a page that changes its title by itself.
 */

/** Safari ignores a change within 5 s of the load or the last click, and both precede this delay. */
const MARK_AFTER_MS = 6_000;
const MARK_FOR_MS = 1_000;
/** At the title's end, which a tab strip usually cuts off. */
const MARK = '.';

/** Only the main frame's title counts, and it covers the servers in frames. Returns a function that stops. */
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
    // A new role may have replaced the title meanwhile.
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

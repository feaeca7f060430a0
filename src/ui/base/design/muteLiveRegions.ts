/** Keeps screen readers from announcing changes in a panel that is in the page, but out of view. */

const LIVE = ':is([aria-live], [role=status], [role=log], [role=alert]):not([aria-live=off])';

/** An attachment. `aria-live="off"` on the panel would not do, because the nearest region decides. */
export function muteLiveRegions(panel: Element): () => void {
  const formerValues = new Map<Element, string | null>();
  const mute = (): void => {
    for (const region of formerValues.keys())
      if (!panel.contains(region)) formerValues.delete(region);
    for (const region of panel.querySelectorAll(LIVE)) {
      formerValues.set(region, region.getAttribute('aria-live'));
      region.setAttribute('aria-live', 'off');
    }
  };
  const observer = new MutationObserver(mute);
  observer.observe(panel, { childList: true, subtree: true });
  mute();
  return () => {
    observer.disconnect();
    for (const [region, value] of formerValues) {
      if (value === null) region.removeAttribute('aria-live');
      else region.setAttribute('aria-live', value);
    }
  };
}

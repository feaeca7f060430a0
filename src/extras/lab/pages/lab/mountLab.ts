/** Shows the Lab page, and opens the run that its URL names. */

import { mount } from 'svelte';
import { isLearnFragment, learnUrl } from '../../../../ui/base/util/learnLinks.ts';
import { IS_ONE_FILE, pageUrl } from '../../../../ui/base/util/pageUrl.ts';
import { mayKeepData } from '../../../../ui/base/util/siteData.ts';
import { readIncidentIntro } from './incidentIntro.ts';
import LabPage from './LabPage.svelte';
import { LabSession } from './labSession.svelte.ts';
import { LabState } from './labState.svelte.ts';
import { RunStore } from './saved/runStore.ts';
import { readLinkedRun } from './share/runSharing.ts';
import { startLabWorker } from './startLabWorker.ts';

/** Redirects a link to a lesson or challenge to the Learn page. Links from older releases point to the lab. */
function forwardToLearn(): boolean {
  if (IS_ONE_FILE || !isLearnFragment(location.hash)) return false;
  location.replace(learnUrl(location.hash));
  return true;
}

function clearFragment(): void {
  history.replaceState(null, '', IS_ONE_FILE ? pageUrl('lab') : location.href.replace(/#.*/, ''));
}

export function mountLab(target: Element, worker: Worker): void {
  if (forwardToLearn()) return;
  const isEmbedded = /[#&]embed\b/.test(location.hash);
  // An embedded lab stores nothing, because its run belongs to the embedding page and must start the same on every
  // visit.
  const storages =
    isEmbedded || !mayKeepData()
      ? null
      : ({ tab: 'sessionStorage', browser: 'localStorage' } as const);
  const session = new LabSession(new LabState(worker, null), new RunStore(storages));
  worker.onerror = ({ message }) => {
    session.error = `The simulation stopped: ${message}`;
  };

  /**
   * Removes the run from the address once it is saved, so that a reload continues the run instead of opening the link
   * again.
   */
  const forgetLink = (hasOpened: boolean): void => {
    if (hasOpened && storages !== null && !session.isUnsaved) clearFragment();
  };
  addEventListener('hashchange', () => {
    if (forwardToLearn() || isLearnFragment(location.hash)) return;
    const linked = readLinkedRun(location.hash);
    if (linked !== null) void session.openShared(linked).then(forgetLink);
  });
  const intro = readIncidentIntro(location.hash);
  void session.start(readLinkedRun(location.hash)).then((hasOpened) => {
    if (intro !== null && session.error === null) session.introduce(intro);
    return forgetLink(hasOpened);
  });

  /**
   * Abandons the run that is opening. This reloads the page, because the busy Worker would not handle another
   * request.
   */
  const onabandon = (): void => {
    session.forgetCurrent();
    clearFragment();
    location.reload();
  };
  mount(LabPage, {
    target,
    props: { session, startWorker: startLabWorker, isEmbedded, onabandon },
  });
}

/** Whether quiz questions pop up over the cluster view. They are off until the user turns them on. */

import type { MenuItem } from '../../base/design/menuItems.ts';
import { mayKeepData, tryToKeep } from '../../base/util/siteData.ts';

/** Holds `on` or `off`. Earlier releases, in which questions were on by default, stored only `off`. */
const KEY = 'tabkeeper.questions';

let isOn = $state(mayKeepData() && localStorage.getItem(KEY) === 'on');

export const quizSetting = {
  get isOn(): boolean {
    return isOn;
  },
  set isOn(value: boolean) {
    isOn = value;
    tryToKeep(KEY, value ? 'on' : 'off');
  },
};

/** The entry for a page's settings menu. */
export const quizMenuItem: MenuItem = {
  label: 'Quiz me',
  description: 'Ask what will happen next while I watch',
  testid: 'ask-me',
  get isChecked(): boolean {
    return isOn;
  },
  onselect: () => (quizSetting.isOn = !isOn),
};

/** The entries of a `Menu`. */

import type { Icon } from './icon.ts';

interface Labelled {
  readonly label: string;
  /** A second line that says what the entry does. */
  readonly description?: string | undefined;
  readonly icon?: Icon | undefined;
  readonly isDisabled?: boolean | undefined;
  readonly testid?: string | undefined;
}

export interface MenuAction extends Labelled {
  readonly onselect: () => void;
  /** Makes the entry a checkbox. */
  readonly isChecked?: boolean | undefined;
  readonly isDanger?: boolean | undefined;
}

export interface MenuLink extends Labelled {
  readonly href: string;
  readonly target?: '_blank' | undefined;
}

export interface Submenu extends Labelled {
  readonly items: readonly MenuItem[];
}

export interface MenuGroup {
  readonly heading: string;
  readonly items: readonly MenuItem[];
}

export type MenuItem = MenuAction | MenuLink | Submenu | MenuGroup | 'separator';

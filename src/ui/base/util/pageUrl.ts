/** The addresses of the app's pages. In the single offline file, the fragment selects the page. */

export const IS_ONE_FILE = import.meta.env.MODE === 'file';
/** A saved recording is one page, without the others beside it. */
export const HAS_OTHER_PAGES = import.meta.env.MODE !== 'player';

export type PageName = 'learn' | 'lab' | 'code' | 'inspect' | 'docs';

/** Includes `.html`, because not every web server adds it. */
export const pageUrl = (page: PageName): string => (IS_ONE_FILE ? `#${page}` : `./${page}.html`);

/** `path` is the name of a file in `docs` without `.md`, optionally followed by `#` and a heading's id. */
export const docsUrl = (path: string): string => `${IS_ONE_FILE ? '' : './docs.html'}#docs/${path}`;

export const FRONT_URL = IS_ONE_FILE ? '#' : './';

/** The fragment of the front page's address that opens a new room. */
export const NEW_ROOM_HASH = '#new';

/**
 * The addresses of the other pages. `vite build --mode file` puts them into one file, where the fragment selects them.
 */

export const IS_ONE_FILE = import.meta.env.MODE === 'file';

/** Includes `.html`, which not every web server adds by itself. */
export const pageUrl = (page: 'lab' | 'inspect'): string =>
  IS_ONE_FILE ? `#${page}` : `./${page}.html`;

export const FRONT_URL = IS_ONE_FILE ? '#' : './';

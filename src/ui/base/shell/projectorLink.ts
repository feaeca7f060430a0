/**
 * Adds and removes the URL marker that turns on projector mode in the presenter's next tab. Pure.
 */

const MARK = 'projector';
const MARKED = new RegExp(`^([^#]*)[?&]${MARK}(#.*)$`);

export const addProjectorMark = (link: string): string =>
  link.replace('#', `${/^[^#]*\?/.test(link) ? '&' : '?'}${MARK}#`);

export const removeProjectorMark = (link: string): string => link.replace(MARKED, '$1$2');

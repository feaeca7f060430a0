/** Moved to `util`. */

export { textWidth } from '../util/textWidth.ts';

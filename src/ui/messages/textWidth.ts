/** Moved to `util`. */

export { cutToWidth, textWidth } from '../util/textWidth.ts';

/** Sizes as people read them, the same as in a server's log. */

export { sizeText } from '../../../core/base/sizeText.ts';

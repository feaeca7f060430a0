/** The Worker that checks runs against a challenge, so that the page stays responsive. */

import { expose } from 'comlink';
import { checkChallenge } from './checkChallenge.ts';

expose(checkChallenge);

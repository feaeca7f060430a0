/** Keeps the sources that Node has stripped and compiled, for the other processes of this run and for the next run. */

import { enableCompileCache } from 'node:module';

enableCompileCache('test-results/.compiled');

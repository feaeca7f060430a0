/** Runs `program.ts`, as compiled against the installed package. */

import { run } from '../../compiled/released/b16acf6/program.js';

await run();

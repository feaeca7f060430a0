/** Runs `program.ts`, as compiled against the installed package. */

import { run } from '../../compiled/released/9eb33f8/program.js';

await run();

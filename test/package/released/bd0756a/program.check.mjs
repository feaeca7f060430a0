/** Runs `program.ts`, as compiled against the installed package. */

import { run } from '../../compiled/released/bd0756a/program.js';

await run();

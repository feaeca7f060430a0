/** What the user has entered in the Create form. It outlives the form until its znode is created, or the user cancels. */

import { CreateMode } from '../../../../core/wire/createModes.ts';

export class CreationInput {
  /** Null until the user edits the path. Until then it follows the row that they choose. */
  path: string | null = $state(null);
  data = $state('');
  mode: CreateMode = $state(CreateMode.PERSISTENT);
  ttlSeconds = $state(60);
}

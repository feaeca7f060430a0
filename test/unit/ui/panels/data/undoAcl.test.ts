/** The Undo of a stricter ACL shows its earlier readers nothing that they could not read before. */

import { expect, test } from 'vitest';
import { ZooKeeper } from '../../../../../src/client/zooKeeper.ts';
import { type ACL, OPEN_ACL_UNSAFE, Perms } from '../../../../../src/core/wire/dataRecords.ts';
import { SimEnsemble } from '../../../../../src/platform/sim/ensemble.ts';
import { unwatched } from '../../../../../src/ui/base/scheduling/longWork.ts';
import { previewAcl } from '../../../../../src/ui/panels/data/change/aclChange.ts';
import { applyChange } from '../../../../../src/ui/panels/data/change/applyChange.ts';
import { type Edit, invert } from '../../../../../src/ui/panels/data/change/change.ts';
import { previewImport } from '../../../../../src/ui/panels/data/importing/importPlan.ts';
import { signIn } from '../../../../../src/ui/panels/data/subtree/permissions.ts';
import { PASSWORD, user } from './busyTree.ts';

const PRIVATE = [user(PASSWORD)];
const anyone = (perms: number): ACL => ({ perms, id: { scheme: 'world', id: 'anyone' } });

const RESTRICTIONS = {
  'Edit ACL': (tab: ZooKeeper, acl: readonly ACL[]) =>
    previewAcl(tab, { root: '/db', seen: null, acl, isRecursive: false }, unwatched),
  Import: (tab: ZooKeeper, acl: readonly ACL[]) => {
    const znodes = [{ path: '/', data: new TextEncoder().encode('old'), acl, ephemeral: false }];
    const options = { target: '/db', mode: 'merge', hasAcls: true } as const;
    return previewImport(tab, { root: '/db', znodes }, options, unwatched);
  },
};

interface Case {
  readonly by?: keyof typeof RESTRICTIONS;
  readonly acl?: readonly ACL[];
  readonly isSignedIn?: boolean;
  readonly meanwhile: (program: ZooKeeper) => Promise<unknown>;
}

/** Restricts `/db`, lets a program write, and undoes. Resolves with the refusal, or null if the ACL is back. */
async function undoAfter({ by = 'Edit ACL', acl = PRIVATE, isSignedIn = true, meanwhile }: Case) {
  const ensemble = new SimEnsemble({ seed: 5, participantCount: 3 });
  ensemble.startAll();
  await ensemble.untilServing();
  const addresses = [ensemble.clientAddress(1)];
  const open = () => new ZooKeeper(ensemble.clientMachine().boot(), { addresses });
  const play = async (tab: ZooKeeper, program: ZooKeeper): Promise<string | null> => {
    await signIn(program, PASSWORD);
    if (isSignedIn) await signIn(tab, PASSWORD);
    await program.create('/db', 'old');
    await program.create('/db/old');
    const written: Edit[] = [];
    await applyChange(tab, await RESTRICTIONS[by](tab, acl), unwatched, written);
    await meanwhile(program);
    const refusal = await applyChange(tab, { change: invert(written) }, unwatched, []).then(
      () => null,
      (error: Error) => error.message,
    );
    expect((await program.getACL('/db')).acl).toEqual(refusal === null ? OPEN_ACL_UNSAFE : acl);
    return refusal;
  };
  return ensemble.simulation.settle(play(open(), open()));
}

const storeSecret = (program: ZooKeeper) => program.setData('/db', 'secret');
const addSecret = (program: ZooKeeper) => program.create('/db/secret');

test.each(['Edit ACL', 'Import'] as const)(
  'the Undo of %s refuses to show newer data or children, and quotes neither',
  async (by) => {
    expect(await undoAfter({ by, meanwhile: storeSecret })).toBe(
      'The earlier ACL of /db would show newer data to more readers.',
    );
    expect(await undoAfter({ by, meanwhile: addSecret })).toBe(
      'The earlier ACL of /db would show newer children to more readers.',
    );
  },
);

test('it works once the newer data and children are gone again', async () => {
  const meanwhile = async (program: ZooKeeper): Promise<void> => {
    await Promise.all([storeSecret(program), addSecret(program)]);
    await Promise.all([program.setData('/db', 'old'), program.delete('/db/secret')]);
  };
  expect(await undoAfter({ meanwhile })).toBeNull();
});

test('it works if everyone could read the newer data anyway', async () => {
  const acl = [...PRIVATE, anyone(Perms.READ)];
  expect(await undoAfter({ acl, meanwhile: storeSecret })).toBeNull();
});

test('a tab that may not read the znode undoes only if it is unchanged', async () => {
  const blind = { acl: [...PRIVATE, anyone(Perms.ADMIN)], isSignedIn: false };
  expect(await undoAfter({ ...blind, meanwhile: async () => {} })).toBeNull();
  expect(await undoAfter({ ...blind, meanwhile: storeSecret })).toMatch(/could show newer data/);
  expect(await undoAfter({ ...blind, meanwhile: addSecret })).toMatch(/could show newer children/);
});

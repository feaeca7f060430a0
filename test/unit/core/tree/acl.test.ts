import { describe, expect, it } from 'vitest';
import { ReferenceCountedACLCache } from '../../../../src/core/tree/aclCache.ts';
import { checkACL, fixupACL, maskDigestIds } from '../../../../src/core/tree/acl.ts';
import {
  authenticationProvider,
  digestIds,
} from '../../../../src/core/tree/authenticationProviders.ts';
import { generateDigest } from '../../../../src/core/tree/passwordDigest.ts';
import {
  type ACL,
  CREATOR_ALL_ACL,
  type Id,
  OPEN_ACL_UNSAFE,
  Perms,
  READ_ACL_UNSAFE,
} from '../../../../src/core/wire/dataRecords.ts';
import { ErrorCode } from '../../../../src/core/wire/errorCodes.ts';
import { bytes, Replica } from './treeFixture.ts';

const acl = (perms: number, scheme: string, id: string): ACL => ({ perms, id: { scheme, id } });
const ip = (id: string): Id => ({ scheme: 'ip', id });
const alice = 'alice:8y0lhh/7xkdEiwhX7vo9i+/Nmzc=';
const aliceId: Id = { scheme: 'digest', id: alice };
const invalid = expect.objectContaining({ code: ErrorCode.InvalidACL, path: '/a' });

describe('an ACL', () => {
  it('grants everyone the permissions of world:anyone, and no others', () => {
    expect(checkACL(READ_ACL_UNSAFE, Perms.READ, [])).toBe(true);
    expect(checkACL(READ_ACL_UNSAFE, Perms.WRITE, [])).toBe(false);
    expect(checkACL(READ_ACL_UNSAFE, Perms.READ | Perms.ADMIN, [])).toBe(true);
  });

  it('allows everything if it is empty', () => {
    expect(checkACL([], Perms.ADMIN, [])).toBe(true);
    expect(checkACL(null, Perms.ADMIN, [])).toBe(true);
  });

  it('allows the super user everything', () => {
    expect(checkACL(READ_ACL_UNSAFE, Perms.DELETE, [{ scheme: 'super', id: '' }])).toBe(true);
  });

  it('recognises digest users by their hash', () => {
    const own = [acl(Perms.ALL, 'digest', alice)];
    expect(checkACL(own, Perms.WRITE, [ip('127.0.0.1'), aliceId])).toBe(true);
    expect(checkACL(own, Perms.WRITE, [{ scheme: 'digest', id: 'alice:x' }])).toBe(false);
    expect(checkACL(own, Perms.WRITE, [{ scheme: 'ip', id: alice }])).toBe(false);
  });

  it.each([
    ['10.1.2.3', '10.1.2.3', true],
    ['10.1.2.3', '10.1.2.4', false],
    ['10.0.0.0/8', '10.9.9.9', true],
    ['10.0.0.0/8', '11.0.0.0', false],
    ['10.1.2.128/25', '10.1.2.200', true],
    ['10.1.2.128/25', '10.1.2.127', false],
    ['192.168.0.0/31', '192.168.0.1', true],
    ['1.2.3.4/0', '200.1.1.1', true],
    ['10.0.0.0/8', 'tab-3', false],
    ['10.0.0.0/33', '10.0.0.0', false],
    ['::1', '0:0:0:0:0:0:0:1', true],
    ['2001:DB8::/33', '2001:db8:7fff:0:0:0:0:1', true],
    ['2001:db8::/33', '2001:db8:8000:0:0:0:0:1', false],
    ['::/0', '127.0.0.1', false],
    ['0.0.0.0/0', '0:0:0:0:0:0:0:1', false],
  ])('with ip:%s allows %s: %s', (expression, id, allowed) => {
    expect(checkACL([acl(Perms.READ, 'ip', expression)], Perms.READ, [ip(id)])).toBe(allowed);
  });

  it('ignores an unknown scheme', () => {
    const own = [acl(Perms.ALL, 'ldap', 'bob')];
    expect(checkACL(own, Perms.READ, [{ scheme: 'ldap', id: 'bob' }])).toBe(false);
  });
});

describe('an ACL from a client', () => {
  it('is deduplicated', () => {
    const sent = [...OPEN_ACL_UNSAFE, ...OPEN_ACL_UNSAFE, ...READ_ACL_UNSAFE];
    expect(fixupACL('/a', [], sent)).toEqual([...OPEN_ACL_UNSAFE, ...READ_ACL_UNSAFE]);
  });

  it('has auth expanded to all of the client’s identities', () => {
    const bob: Id = { scheme: 'digest', id: 'bob:1' };
    expect(fixupACL('/a', [ip('1.2.3.4'), aliceId, bob], CREATOR_ALL_ACL)).toEqual([
      { perms: Perms.ALL, id: aliceId },
      { perms: Perms.ALL, id: bob },
    ]);
  });

  it.each([
    ['is empty', []],
    ['is null', null],
    ['says auth without having authenticated', CREATOR_ALL_ACL],
    ['has an unknown scheme', [acl(1, 'nobody', 'x')]],
    ['has a world that is not anyone', [acl(1, 'world', 'someone')]],
    ['has a digest without colon', [acl(1, 'digest', 'alice')]],
    ['has a digest with two colons', [acl(1, 'digest', 'a:b:c')]],
    ['has no address', [acl(1, 'ip', '1.2.3')]],
    ['has an address out of range', [acl(1, 'ip', '1.2.3.256')]],
    ['has an IPv6 address with two gaps', [acl(1, 'ip', '1::2::3')]],
    ['has too many bits for IPv6', [acl(1, 'ip', '::1/129')]],
    ['has one bad entry among good ones', [...OPEN_ACL_UNSAFE, acl(1, 'ip', 'x')]],
  ])('is rejected if it %s', (_why, acls) => {
    expect(() => fixupACL('/a', [ip('1.2.3.4')], acls)).toThrow(invalid);
  });
});

describe('digest authentication', () => {
  it('generates the same ids as ZooKeeper', () => {
    expect(generateDigest('super:admin')).toBe('super:xQJmxLMiHGwaqBvst5y6rkB6HQs=');
    expect(digestIds(bytes('super:admin'), null)).toEqual([
      { scheme: 'digest', id: 'super:xQJmxLMiHGwaqBvst5y6rkB6HQs=' },
    ]);
  });

  it('adds the super user for the super digest', () => {
    const ids = digestIds(bytes('super:admin'), 'super:xQJmxLMiHGwaqBvst5y6rkB6HQs=');
    expect(ids).toContainEqual({ scheme: 'super', id: '' });
  });

  it('is the only scheme that counts as authenticated', () => {
    expect(authenticationProvider('digest')?.isAuthenticated).toBe(true);
    expect(authenticationProvider('ip')?.isAuthenticated).toBe(false);
    expect(authenticationProvider('world')).toBeNull();
  });

  it('hides the hashes from users who may only read', () => {
    expect(maskDigestIds([...READ_ACL_UNSAFE, acl(31, 'digest', alice)])).toEqual([
      ...READ_ACL_UNSAFE,
      acl(31, 'digest', 'alice:x'),
    ]);
  });
});

describe('the ACL cache', () => {
  const lists = [READ_ACL_UNSAFE, OPEN_ACL_UNSAFE] as const;

  it('gives equal ACLs the same id, and drops unused ones', () => {
    const cache = new ReferenceCountedACLCache();
    const [read, open] = lists.map((list) => cache.convertAcls(list));
    expect(cache.convertAcls([...READ_ACL_UNSAFE])).toBe(read);
    expect(open).not.toBe(read);
    expect(cache.size).toBe(2);
    cache.removeUsage(read ?? 0);
    expect(cache.convertLong(read ?? 0)).toEqual(READ_ACL_UNSAFE);
    cache.removeUsage(read ?? 0);
    expect(cache.size).toBe(1);
  });

  it('distinguishes ACLs whose strings concatenate to the same text', () => {
    const cache = new ReferenceCountedACLCache();
    const numbers = [acl(1, 'digest', 'a1:b'), acl(1, 'digesta', '1:b'), acl(11, 'digest', ':b')];
    expect(new Set(numbers.map((one) => cache.convertAcls([one]))).size).toBe(3);
  });

  it('does not store the built-in open ACL', () => {
    const cache = new ReferenceCountedACLCache();
    expect(cache.convertAcls(null)).toBe(-1);
    expect(cache.convertLong(-1)).toEqual(OPEN_ACL_UNSAFE);
    expect(cache.size).toBe(0);
  });

  it('denies everything for an unknown id', () => {
    const cache = new ReferenceCountedACLCache();
    expect(checkACL(cache.convertLong(77), Perms.ALL, [aliceId])).toBe(false);
  });

  it('shrinks as znodes change their ACLs or are deleted', () => {
    const replica = new Replica();
    const before = replica.tree.aclCount;
    replica.create('/a', '', [acl(31, 'digest', alice)]);
    replica.create('/b', '', [acl(31, 'digest', alice)]);
    expect(replica.tree.aclCount).toBe(before + 1);
    replica.apply({ type: 7, path: '/a', acl: OPEN_ACL_UNSAFE, version: 1 });
    expect(replica.tree.getACL('/a').acl).toEqual(OPEN_ACL_UNSAFE);
    expect(replica.tree.aclCount).toBe(before + 2);
    replica.delete('/b');
    expect(replica.tree.aclCount).toBe(before + 1);
  });
});

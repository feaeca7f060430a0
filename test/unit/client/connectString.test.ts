import { expect, test } from 'vitest';
import { parseConnectString } from '../../../src/client/connectString.ts';

test('a connect string may hold hosts with and without ports, and a chroot', () => {
  expect(parseConnectString('a:1,b, [::1]:3/app/x')).toEqual({
    addresses: ['a:1', 'b:2181', '[::1]:3'],
    chroot: '/app/x',
  });
  expect(parseConnectString('127.0.0.1:2181')).toEqual({
    addresses: ['127.0.0.1:2181'],
    chroot: '/',
  });
});

test('an invalid connect string is named in the error', () => {
  for (const wrong of ['', '/app', ',']) {
    expect(() => parseConnectString(wrong)).toThrow('names no server');
  }
  const missing = (): string => undefined as unknown as string;
  expect(() => parseConnectString(missing())).toThrow('undefined names no server: expected host:p');
  expect(() => parseConnectString('a:1,b:x/app')).toThrow('"b:x" in "a:1,b:x/app"');
  expect(() => parseConnectString('a:0')).toThrow('is not a valid host:port');
  expect(() => parseConnectString('dns-srv://_zk._tcp.test')).toThrow('needs a DNS SRV lookup');
  expect(() => parseConnectString('::1')).toThrow('is not a valid host:port');
  expect(() => parseConnectString('a b:1')).toThrow('is not a valid host:port');
});

/** DIGEST-MD5, and the tokens that it must refuse. The interop tests check the proofs against Java's. */

import { expect, test } from 'vitest';
import {
  answerChallenge,
  CLIENT_SERVICE,
  DigestMd5Server,
  QUORUM_SERVICE,
} from '../../../../src/core/sasl/digestMd5.ts';
import { decodeUtf8, encodeUtf8 } from '../../../../src/core/wire/utf8.ts';
import { nodeRandom } from '../../../../src/platform/node/nodeClock.ts';

const ALICE = { username: 'alice', password: 'secret' };
const EMPTY = new Uint8Array(0);

function begin(credentials = ALICE, known = ALICE, service = CLIENT_SERVICE) {
  const passwords = new Map([[known.username, known.password]]);
  const server = new DigestMd5Server(CLIENT_SERVICE, passwords, nodeRandom);
  return {
    server,
    response: answerChallenge(server.evaluate(EMPTY), service, credentials, nodeRandom),
  };
}

test.each([ALICE, { username: 'a"b\\c,d=e', password: '' }, { username: 'zoë', password: '密码' }])(
  'both sides accept the right password: $username',
  (credentials) => {
    const { server, response } = begin(credentials, credentials);
    response.verifyServer(server.evaluate(response.token));
    expect(server.user).toBe(credentials.username);
  },
);

test.each([
  [{ ...ALICE, password: 'Secret' }, CLIENT_SERVICE, /^wrong password for user alice$/],
  [{ ...ALICE, username: 'constructor' }, CLIENT_SERVICE, /^unknown user$/],
  [ALICE, QUORUM_SERVICE, /digest-uri/],
])('the server refuses %j for %j', (credentials, service, message) => {
  const { server, response } = begin(credentials, ALICE, service);
  expect(() => server.evaluate(response.token)).toThrow(message);
  expect(server.user).toBeNull();
});

test.each([
  ['qop=auth', 'qop=auth-conf', /only qop=auth/],
  ['nc=00000001', 'nc=00000002', /used before/],
  ['qop=auth', 'qop=auth,authzid="super"', /another user/],
  ['qop=auth', 'qop=auth,username="bob"', /repeats/],
  ['response=', 'answer=', /has no response/],
  ['qop=auth', 'qop="auth', /not a DIGEST-MD5 message/],
  ['qop=auth', `qop=auth,x=${'x'.repeat(4096)}`, /limit is 4096/],
])('the server refuses a response in which %s was changed (%#)', (from, to, message) => {
  const { server, response } = begin();
  const changed = encodeUtf8(decodeUtf8(response.token).replace(from, to));
  expect(() => server.evaluate(changed)).toThrow(message);
  expect(() => server.evaluate(response.token)).toThrow(/already over/);
  expect(server.user).toBeNull();
});

test('a response cannot be replayed on another connection', () => {
  expect(() => begin().server.evaluate(begin().response.token)).toThrow(/another challenge/);
});

test('the first token of another mechanism is refused', () => {
  const server = new DigestMd5Server(CLIENT_SERVICE, new Map(), nodeRandom);
  expect(() => server.evaluate(encodeUtf8('\0alice\0secret'))).toThrow(
    /^the mechanism is not DIGEST-MD5$/,
  );
});

test('the client refuses a server that does not know the password', () => {
  expect(() => begin().response.verifyServer(encodeUtf8(`rspauth=${'0'.repeat(32)}`))).toThrow(
    /does not know/,
  );
});

test('names and passwords outside the BMP are standard UTF-8, as in Java', () => {
  const credentials = { username: '🦓', password: 'zoë🔑密𠮷' };
  expect(Buffer.from(begin(credentials, credentials).response.token).toString()).toContain(
    'username="🦓"',
  );
  expect(encodeUtf8(credentials.password)).toEqual(new TextEncoder().encode(credentials.password));
});

import { expect, it } from 'vitest';
import { readyText } from '../../../src/cli/readyText.ts';

const HERE = 'http://127.0.0.1:8080/';
const LINK = /^ {2}(http\S+)$/gm;
const links = (text: string): readonly string[] =>
  [...text.matchAll(LINK)].map(([, link = '']) => link);

it('the start text has one link, for this machine, without --host', () => {
  expect(links(readyText(HERE, null))).toEqual([HERE]);
});

it('the start text recommends the link that others can open with --host', () => {
  const text = readyText(HERE, ['http://192.168.1.7:8080/']);
  expect(links(text)).toEqual(['http://192.168.1.7:8080/']);
  expect(text).toContain(`${HERE} works too, but only on this machine`);
});

it('the start text says how to choose between several networks', () => {
  const network = ['http://192.168.1.7:8080/', 'http://10.0.0.7:8080/'];
  const text = readyText(HERE, network);
  expect(links(text)).toEqual(network);
  expect(text).toContain('the network that the other machines are on');
});

it('the start text says that no other machine can connect without a network', () => {
  const text = readyText(HERE, []);
  expect(links(text)).toEqual([HERE]);
  expect(text).toContain('not on a network');
});

import { expect, it } from 'vitest';
import { nodesSharingProcesses } from './overlap.js';

const cluster = (...orders: readonly string[]) => new Map(orders.map((letters, index) => [`n${index + 1}`, [...letters]]));

it('names the nodes whose processes all respond at one more address', () => {
  expect(nodesSharingProcesses('n3', cluster('a', 'b', 'abc'))).toEqual(['n1', 'n2']);
  expect(nodesSharingProcesses('n3', cluster('ab', 'cd', 'abcdef'))).toEqual(['n1', 'n2']);
});

it('treats one common order as chance', () => {
  expect(nodesSharingProcesses('n1', cluster('ab', 'bc'))).toEqual([]);
});

it('treats two common orders as chance in a cluster with many processes', () => {
  expect(nodesSharingProcesses('n1', cluster('ab', 'acde', 'bfgh', 'ijkl'))).toEqual([]);
});

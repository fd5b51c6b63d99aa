import { describe, expect, test } from 'vitest';
import { ClusterFileError, parseCluster } from './load.js';

const NODES = 'nodes: ["http://n1"]\n';
const WITH_TOKEN = `${NODES}identities: [{ username: ops, token: { file: token } }]\n`;

const parse = (text: string, token = 'a-token') => parseCluster(text, { file: 'cluster.yaml', env: {}, readFile: () => token });
const times = (count: number, item: (index: number) => string): string => Array.from({ length: count }, (_, index) => item(index)).join('');
const nodes = (count: number): string => `nodes:\n${times(count, (index) => `  - id: n${index}\n    url: http://n${index}\n`)}`;

test('a list may have 10,000 entries', () => expect(parse(nodes(10_000)).nodes).toHaveLength(10_000));

test.each([
  ['entries of a list', nodes(10_002), 'limit of 10000 entries'],
  ['keys of a map', times(10_002, (index) => `key${index}: 1\n`), 'limit of 10000 entries'],
  ['tokens', NODES + '# a comment\n'.repeat(100_000), 'limit of 200000 YAML tokens'],
  ['levels', `nodes: ${'['.repeat(1_000)}`, 'limit of 100 levels'],
  ['characters of an address', `nodes: ["http://n1${'/'.repeat(5_000)}x"]`, 'limit of 4000 characters'],
  ['characters of the address of a store', `${NODES}redis: { url: "redis://${':'.repeat(5_000)}" }`, 'limit of 4000 characters'],
])('too many %s are refused, with the limit', (_what, text, message) => expect(() => parse(text)).toThrow(message));

test('a secret that is too long is refused', () => {
  expect(() => parse(WITH_TOKEN, 'x'.repeat(20_000))).toThrow('limit of 16000 characters');
});

test('of very many problems the first 100 are listed', () => {
  expect(() => parse(NODES + times(150, (index) => `key${index}: 1\n`))).toThrow(/150 problems.*key99:[^\n]*\n {2}and 50 more$/s);
});

// No clock is read. A pattern that starts again at each space takes hours for these, and never ends within the time limit of a test.
describe('the work for a run of spaces does not grow with the square of its length', () => {
  const spaces = ' '.repeat(3_000_000);

  test('in a value or comment', () => {
    expect(parse(`${NODES}name: a${spaces}b\n`).name).toBe(`a${spaces}b`);
    expect(parse(`${NODES}# a${spaces}b\n`).nodes).toHaveLength(1);
  });

  test('in a query', () => {
    const item = `{ id: rows, request: GET /, sql: "select${spaces}1; select 2" }`;
    expect(() => parse(`${NODES}consistency: [${item}]`)).toThrow(ClusterFileError);
  });
});

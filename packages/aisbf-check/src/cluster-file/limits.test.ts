import { describe, expect, test } from 'vitest';
import { ClusterFileError, parseCluster } from './load.js';

const NODES = 'nodes: ["http://n1"]\n';
const WITH_TOKEN = `${NODES}identities: [{ username: ops, token: { file: token } }]\n`;

const parse = (text: string, token = 'a-token') => parseCluster(text, { file: 'cluster.yaml', env: {}, readFile: () => token });
const times = (count: number, item: (index: number) => string): string => Array.from({ length: count }, (_, index) => item(index)).join('');
const nodes = (count: number): string => `nodes:\n${times(count, (index) => `  - id: n${index}\n    url: http://n${index}\n`)}`;

test('a file of 2,000 nodes is read', () => expect(parse(nodes(2_000)).nodes).toHaveLength(2_000));

test.each([
  ['items of a list', `nodes: [${'a,'.repeat(10_002)}]`, 'limit of 10000 items'],
  ['keys of a map', times(2_002, (index) => `key${index}: 1\n`), 'limit of 2000 keys'],
  ['aliases', `nodes: [&a x, ${'*a ,'.repeat(5_001)}]`, 'limit of 5000 aliases'],
  ['line breaks in a value', `name: |\n a${'\n'.repeat(200_000)} b`, 'limit of 200000 YAML tokens'],
  ['values behind aliases', `a: &a [${'1,'.repeat(5_000)}]\nb: [${'*a ,'.repeat(50)}]`, 'limit of 200000 values'],
  ['values behind an alias of itself', 'nodes: &a [*a ]', 'limit of 200000 values'],
  [
    'calls of routes',
    `identities: [${times(500, (index) => `{ username: u${index} },`)}]\nroutes: [${times(500, (index) => `a/m${index},`)}]`,
    'limit of 200000 values',
  ],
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

import { expect, test } from 'vitest';
import { parseCluster } from './load.js';
import { formatProblem } from './problem.js';

test('a missing key gets no colon after its path, whatever the message says', () => {
  const position = { line: 2, column: 3, path: 'nodes[1].url' };
  expect(formatProblem({ ...position, message: 'has no value', isMissing: true }, 'c.yaml')).toBe('c.yaml:2:3 nodes[1].url has no value');
  expect(formatProblem({ ...position, message: 'is missing a port' }, 'c.yaml')).toBe('c.yaml:2:3 nodes[1].url: is missing a port');
});

test.each([
  ['nodes: [{ id: a }]', 'nodes[0].url is missing'],
  [
    'nodes: ["http://a:1"]\nroutes: [{ id: r, model: "rotation:r", identities: [] }]',
    'routes[0].identities is missing: which identity calls',
  ],
])('%j lacks a value', (text, line) => {
  expect(() => parseCluster(`name: shop\n${text}`, { file: 'c.yaml', env: {}, readFile: () => '' })).toThrow(line);
});

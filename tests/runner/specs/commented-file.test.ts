import { expect, test } from 'vitest';
import { runSpecs } from './scripted-cluster.js';

test.each([
  ['', undefined, 0],
  ['require: [specs]', undefined, 2],
  ['require: [specs]', ['a'], 0],
])('with %j and the filter %j, a file with only comments stops no other, and the run exits with %i', async (clusterKeys, specs, code) => {
  const files = { 'app-later.yaml': '---\r\n# - name: later\r\n\r\n  # request: GET /' };
  const { exitCode, document } = await runSpecs('- { name: a, request: GET /a }', () => ({}), {
    files,
    specFiles: ['app.yaml', 'app-later.yaml'],
    clusterKeys,
    specs,
  });
  expect(document.specs).toContainEqual(expect.objectContaining({ name: 'a', status: 'pass' }));
  expect(JSON.stringify(document.specs).includes('app-later.yaml has only comments')).toBe(specs === undefined);
  expect(exitCode).toBe(code);
});

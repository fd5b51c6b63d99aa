// biome-ignore-all lint/suspicious/noTemplateCurlyInString: cluster files write variables so
import { expect, it } from 'vitest';
import { parseCluster } from './load.js';

const NODES = 'nodes: ["http://10.0.0.1:17765"]';

const parse = (...lines: readonly string[]) =>
  parseCluster(lines.join('\n'), { file: 'aisbf-check.yaml', env: { TOKEN: 'a-token' }, readFile: () => '' });

it("reads the operator's choices", () => {
  const cluster = parse(
    'nodes: [{ id: n1, url: "http://10.0.0.1:17765", workers: 4 }]',
    'entry: { url: "http://10.0.0.9", stickySessions: true }',
    'mysql: { url: "mysql://reader@db/aisbf", responseCache: true }',
  );
  expect(cluster).toMatchObject({ nodes: [{ workers: 4 }], entry: { stickySessions: true }, mysql: { responseCache: true } });
});

it('a cluster without authentication needs no identity for its routes', () => {
  expect(parse(NODES, 'authentication: false', 'routes: ["rotation:general"]')).toMatchObject({
    authentication: false,
    identities: [{ id: 'anonymous', kind: 'global' }],
    routes: [{ identities: ['anonymous'] }],
  });
});

it('a global identity needs a token only where authentication is on', () => {
  const identities = 'identities: [{ id: ops, kind: global }]';
  expect(parse(NODES, identities, 'authentication: false').identities.map(({ id }) => id)).toEqual(['ops']);
  expect(() => parse(NODES, identities)).toThrow('identities[0].token is missing');
});

it.each([
  ['a user without authentication', ['authentication: false', 'identities: [{ username: a, token: "${TOKEN}" }]'], 'knows no user'],
  [
    'two response caches',
    ['mysql: { url: "mysql://reader@db/aisbf", responseCache: true }', 'redis: { url: "redis://cache", responseCache: true }'],
    'nodes have one response cache',
  ],
])('%s is a problem of the file', (_, lines, problem) => {
  expect(() => parse(NODES, ...lines)).toThrow(problem);
});

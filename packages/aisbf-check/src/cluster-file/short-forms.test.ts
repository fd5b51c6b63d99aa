// biome-ignore-all lint/suspicious/noTemplateCurlyInString: cluster files write variables so
import { describe, expect, it, vi } from 'vitest';
import { type ParseOptions, parseCluster } from './load.js';

const parse = (text: string, warn?: ParseOptions['warn']) =>
  parseCluster(text, { file: '/somewhere/aisbf-check.yaml', env: { TOKEN: 'a-token' }, readFile: () => '', warn });

describe('the short forms of a cluster file', () => {
  it('make addresses, one user with a token and a list of models a complete file', () => {
    const cluster = parse(`
nodes: ["http://10.0.0.1:17765", "http://10.0.0.2:17765"]
identities: [{ username: alice, token: "\${TOKEN}" }]
routes: ["autoselect:chat-default", "rotation:support-private-rotation", "alpha/chat-model"]
`);
    expect(cluster).toMatchObject({
      name: 'aisbf',
      nodes: [
        { id: 'node-1', url: 'http://10.0.0.1:17765' },
        { id: 'node-2', url: 'http://10.0.0.2:17765' },
      ],
      identities: [{ id: 'alice', kind: 'user', username: 'alice' }],
      routes: [
        { id: 'chat-default', model: 'autoselect:chat-default', identities: ['alice'] },
        { id: 'support-private-rotation', identities: ['alice'] },
        { id: 'alpha-chat-model', identities: ['alice'] },
      ],
    });
  });

  it('keep explicit ids, and number generated ids that would collide', () => {
    const cluster = parse(`
nodes: ["http://10.0.0.1", { id: node-1, url: "http://10.0.0.2" }]
identities: [{ username: alice, token: "\${TOKEN}" }]
routes: ["rotation:chat", "autoselect:chat"]
`);
    expect(cluster.nodes.map(({ id }) => id)).toEqual(['node-1-2', 'node-1']);
    expect(cluster.routes.map(({ id }) => id)).toEqual(['chat', 'chat-2']);
  });

  it('exclude the dedicated test user from the callers of a route', () => {
    const cluster = parse(`
nodes: ["http://10.0.0.1"]
identities: [{ username: alice, token: "\${TOKEN}" }, { username: probe, harness: true, token: "\${TOKEN}" }]
routes: ["rotation:chat", { id: own, model: "rotation:own" }]
`);
    expect(cluster.routes.map(({ identities }) => identities)).toEqual([['alice'], ['alice']]);
  });

  it('exclude global tokens from the callers of a user-defined model', () => {
    const cluster = parse(`
nodes: ["http://10.0.0.1"]
identities: [{ username: alice, token: "\${TOKEN}" }, { id: ops, kind: global, token: "\${TOKEN}" }]
routes: ["rotation:chat", "user-rotation:mine", { id: own, model: "user-provider/own/m" }]
`);
    expect(cluster.routes.map(({ identities }) => identities)).toEqual([['alice', 'ops'], ['alice'], ['alice']]);
  });

  it('require identities for a user route if two users are declared', () => {
    const users = 'identities: [{ username: alice, token: "${TOKEN}" }, { username: bob, token: "${TOKEN}" }]';
    expect(() => parse(`nodes: ["http://10.0.0.1"]\n${users}\nroutes: ["user-provider:home"]\n`)).toThrow(
      /3:10 routes\[0\]\.identities is missing: which identity calls this route/,
    );
  });

  it('report mistakes at their position', () => {
    expect(() => parse('nodes: [ftp://10.0.0.1]\n')).toThrow(/1:9 nodes\[0\]\.url/);
    expect(() => parse('nodes: ["http://10.0.0.1"]\nroutes: [chat]\n')).toThrow(/2:10 routes\[0\]\.model: not a model name/);
  });
});

describe('nodes with the same address', () => {
  it.each([
    ['the same text', 'http://10.0.0.1:80', 'http://10.0.0.1:80'],
    ['the default port, the case and a slash', 'http://AI.example:80/', 'http://ai.example'],
  ])('are accepted with a warning: %s', (_case, first, second) => {
    const warn = vi.fn();
    expect(parse(`nodes: ["${first}", "${second}"]\n`, warn).nodes).toHaveLength(2);
    expect(warn).toHaveBeenCalledExactlyOnceWith(expect.objectContaining({ message: 'same address as node-1; list each node once' }));
  });

  it('cause no warning if the Host header or another part differs', () => {
    const one = '{ id: a, url: "http://10.0.0.1", host: a.example }';
    expect(
      parse(`nodes: [${one}, { id: b, url: "http://10.0.0.1", host: b.example }, "http://10.0.0.1:81", "https://10.0.0.1"]\n`).nodes,
    ).toHaveLength(4);
  });
});

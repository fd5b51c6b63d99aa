import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { loadCluster } from '../../cluster-file/load.js';

const CLUSTER_FILE = fileURLToPath(new URL('../../../testing/specs/aisbf-check.yaml', import.meta.url));

describe('the specs that a cluster file names', async () => {
  const { specs = [] } = await loadCluster(CLUSTER_FILE, { TOKEN: 'token-of-a-test' });

  it('are loaded in the order of their files, with each written out', () => {
    expect(specs.map(({ name }) => name)).toEqual([
      'the support bot looks up the order',
      'embeddings keep their size',
      "bob cannot read alice's rotations",
      'all nodes list the same models',
      'autoselect:chat-default answers',
      'autoselect:coding-default answers',
      'a rotation saved on one node is listed by all others',
      "the other nodes run this node's version",
    ]);
  });

  it('know where each expectation was written', () => {
    expect(specs[0]?.file).toBe('packages/aisbf-check/testing/specs/one-step.yaml');
    expect(specs[0]?.steps[0]?.expect).toMatchObject([
      { kind: 'toolCall', name: 'get_order', at: { line: 8, column: 15, text: '    toolCall: { name: get_order }' } },
      { kind: 'servedBy', providers: ['alpha', 'beta'] },
      { kind: 'maxLatencyMs', limit: 3000 },
    ]);
  });

  it('have the targets, identities and effects of their steps', () => {
    expect(specs[6]).toMatchObject({
      identities: ['desk'],
      on: 'all',
      steps: [
        { on: 'same', effect: 'mutates', action: { method: 'POST', body: { value: { rotation_id: 'canary-{{unique}}' } } } },
        { on: 'others', effect: 'mutates', expect: [{ kind: 'status', accepted: [200, 500] }] },
        { on: 'others', effect: 'read', as: 'probe', withinMs: 2000, expect: [{ matcher: { contains: 'canary-{{unique}}' } }] },
      ],
      cleanup: [{ effect: 'mutates', action: { method: 'DELETE' } }],
    });
    expect(specs[1]?.steps[0]?.effect).toBe('spends');
    expect(specs[7]?.steps[0]?.captures).toMatchObject([{ name: 'version', from: { kind: 'json', expression: 'version' } }]);
  });
});

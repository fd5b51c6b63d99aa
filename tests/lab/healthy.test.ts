import { describe, expect, it, vi } from 'vitest';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { send } from '../../packages/lab/src/support/send.js';
import { chatAs, modelsOf } from './client.js';

describe.each([
  ['aisbf-0.99', 1],
  ['playbook', 3],
] as const)('a healthy lab under %s with %i nodes', (contract, nodes) => {
  it('serves every route for every identity, directly and through the round-robin balancer', async () => {
    await using lab = await startLab({ nodes, contract, engine: 'native' });
    expect(lab.internals.expected).toEqual([]);
    for (const { identity, model } of modelsOf(lab)) {
      for (const url of [...lab.nodes.map((node) => node.url), lab.balancer.url]) {
        const { status, text } = await chatAs(lab, url, identity, model);
        expect({ url, identity, model, status, text }).toMatchObject({ status: 200 });
      }
    }
    // The balancer uses round robin and names the node in a header.
    const ids: readonly unknown[] = lab.spec.nodes.map(({ id }) => id);
    const served: unknown[] = [];
    for (const _ of [...ids, ...ids]) served.push((await send(`${lab.balancer.url}/`)).headers['x-aisbf-upstream']);
    const first = ids.indexOf(served[0]);
    const inTurn = [...ids.slice(first), ...ids.slice(0, first)];
    expect(served).toEqual([...inTurn, ...inTurn]);
  });
});

it('the balancer sends no upstream header if upstreamHeader is false', async () => {
  await using lab = await startLab({ nodes: 1, engine: 'native', upstreamHeader: false });
  expect((await send(`${lab.balancer.url}/`)).headers['x-aisbf-upstream']).toBeUndefined();
  expect(lab.clusterFile).not.toContain('upstreamHeader');
});

it('an unusable engine is rejected with the reason and advice', async () => {
  // Without Docker no engine responds. With Docker, this image does not exist.
  vi.stubEnv('DOCKER_HOST', undefined);
  vi.stubEnv('AISBF_CHECK_IMAGE_NODE', 'aisbf-check/no-such-image:0');
  await expect(startLab({ engine: 'docker' })).rejects.toThrow(/no engine can be used here\.\n {2}docker: .+Please/s);
  vi.unstubAllEnvs();
});

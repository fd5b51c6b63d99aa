import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { allChecks } from '../../packages/aisbf-check/src/checks/registry.js';
import { loadClusterWithoutSecrets } from '../../packages/aisbf-check/src/cluster-file/without-secrets.js';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import type { NodeSetup } from '../../packages/lab/src/generated-files/node-files.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { send } from '../../packages/lab/src/support/send.js';
import { writeLabClusterFile } from '../../packages/lab/src/team-files/cluster-file/lab-cluster-file.js';
import { planLabFor } from '../../packages/lab/src/team-files/cluster-file/user-lab.js';
import { failureDifferences, healthyDifferences, specResultsOf } from '../../packages/lab/src/uses/scenarios/differences.js';
import { runUntilNotBusy } from '../diagnosis/clusters/diagnose-lab.js';
import { withFault } from '../support/with-fault.js';
import { usesReleasedNodes } from './released/released.js';

const path = join(import.meta.dirname, '../../fixtures/spec-kinds/aisbf-check.yaml');
const userFile = { ...(await loadClusterWithoutSecrets(path)), path };

type Failure = readonly [spec: string, on: readonly string[], because: string];
const BOTH = ['eu-1', 'eu-2'];

const WITH_WRONG_DATA: readonly Failure[] = [
  ['embeddings', BOTH, 'to be 768, got 512'],
  ['JSON Schema', ['eu-2'], "required property 'sales'"],
  ['JSON Schema of an answer', BOTH, 'topic must be one of'],
  ['tool call', BOTH, 'expected a call of get_order, got text: "I cannot help with that."'],
  ['servedBy', ['eu-2'], 'may also reach alpha'],
  ['capture', ['eu-1'], 'on eu-2: expected length(@) to be 2, got 1'],
  ['MCP call', ['eu-2'], 'to contain "sales"'],
  ['SQL rows', ['cluster'], 'got a length of 2'],
  ['header value', ['balancer'], '*, *'],
];
const WITHOUT_AUTHENTICATION: readonly Failure[] = [
  ['any 4xx', ['eu-2'], 'got 200'],
  ['401 without token', ['eu-2'], 'got 200'],
];

let lab: Lab;
beforeAll(async () => {
  lab = await startLab({ ...planLabFor(userFile.cluster).options, engine: 'native', nodeKind: usesReleasedNodes ? 'real' : 'fake' });
});
afterAll(() => lab.stop());

async function runSpecs(specs?: readonly string[]) {
  const checks = allChecks.filter(({ id }) => id === 'specs');
  const { view, document } = await runUntilNotBusy({ cluster: await writeLabClusterFile(lab, userFile), env: lab.env, checks, specs });
  return { results: specResultsOf(view.cases), document };
}

async function expectFailures(failures: readonly Failure[]): Promise<void> {
  const { results } = await runSpecs(failures.map(([spec]) => spec));
  const fails = failures.map(([spec, on, because]) => ({ spec, on: [...on], because }));
  expect(failureDifferences({ fails }, results)).toEqual([]);
  expect(healthyDifferences(results.filter(({ status }) => status !== 'fail'))).toEqual([]);
}

/** Restarts eu-2 with this misconfiguration, which replaces the previous one. */
async function misconfigure(mistake: (setup: NodeSetup) => NodeSetup): Promise<void> {
  const node = lab.node('eu-2');
  node.setup.put('mistake', mistake);
  await node.restart();
}

/** Removes the rotation `sales`, and gives `support` a fallback provider that private data must not reach. */
function withWrongRotations(setup: NodeSetup): NodeSetup {
  const member = (provider_id: string, weight: number) => ({ provider_id, models: [{ name: 'chat-model', weight }] });
  return { ...setup, rotations: { support: { model_name: 'support', providers: [member('beta', 10), member('alpha', 1)] } } };
}

// The tests run in this order, and each leaves the lab as the next one needs it. AISBF_CHECK_REAL=1 runs them on released nodes.
describe('one spec of each kind', () => {
  test('passes in a healthy lab, with one remark on the path with which embeddings are passed on', async () => {
    const { results, document } = await runSpecs();
    expect(
      document.remarks?.filter((remark) => /embeddings, AISBF \S+ appends .* at \/v1\/v1\. A lab's providers/.test(remark)),
    ).toHaveLength(1);
    expect(new Set(results.map(({ spec }) => spec)).size).toBe(14);
    expect(healthyDifferences(results)).toEqual([]);
  });

  test('fails where rotations, rows, headers or the responses of providers are wrong', async () => {
    await lab.upstreams.script([
      { embedding: { size: 512 } },
      { when: { contains: 'JSON' }, json: { topic: 'weather' } },
      { text: 'I cannot help with that.' },
    ]);
    await misconfigure(withWrongRotations);
    await withFault(lab, 'token-inactive:bob', () => withFault(lab, 'balancer-adds-cors-header', () => expectFailures(WITH_WRONG_DATA)));
  });

  test('fails where a node has no authentication, rejects POST requests, or writes under the default prefix', async () => {
    await misconfigure(({ aisbf, ...setup }) => ({
      ...setup,
      aisbf: {
        ...aisbf,
        auth: { ...aisbf.auth, enabled: false },
        response_cache: { ...aisbf.response_cache, redis_key_prefix: 'aisbf:response:' },
      },
    }));
    await send(`${lab.node('eu-2').url}/api/v1/chat/completions`, {
      json: { model: 'beta/chat-model', messages: [{ role: 'user', content: 'Hi' }] },
    });
    await withFault(lab, 'node-rejects-posts:eu-2', () =>
      expectFailures([
        ...WITHOUT_AUTHENTICATION,
        ['POST with headers', ['eu-2'], 'got 503'],
        ['Redis keys', ['cluster'], 'aisbf:response:'],
      ]),
    );
  });

  test('fails where a change never reaches a node', async () => {
    lab.node('eu-2').setup.drop('mistake');
    await withFault(lab, 'node-on-other-database-server:eu-2', () =>
      expectFailures([['polling', ['eu-1'], 'on eu-2: expected keys(rotations) to contain "canary-']]),
    );
  });
});

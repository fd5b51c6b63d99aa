import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Cluster, Identity } from '../../packages/aisbf-check/src/cluster-file/cluster.js';
import type { Check } from '../../packages/aisbf-check/src/engine/check.js';
import { asIdentity, getRequest, toNode } from '../../packages/aisbf-check/src/engine/probes/http.js';
import { answered } from '../../packages/aisbf-check/src/engine/responses.js';
import { Secret } from '../../packages/aisbf-check/src/model/secret.js';
import { readRecord } from '../../packages/aisbf-check/src/record/reader.js';
import { assess } from '../../packages/aisbf-check/src/run/assess.js';
import { type RunChecksOptions, runChecks } from '../../packages/aisbf-check/src/run/run-checks.js';
import { clusterOf } from '../../packages/aisbf-check/testing/runner/clusters.js';
import { httpServer, type TestServer } from './support/servers.js';

const identities = ['ada', 'ben', 'eve'].map(
  (id): Identity => ({ id, kind: 'global', token: new Secret(id.toUpperCase(), `token-of-${id}`) }),
);

/** Every identity requests one page from every node. */
const pages: Check = {
  id: 'pages',
  title: 'every node answers everybody',
  layer: 'node',
  severity: 'error',
  version: 1,
  notApplicable: () => undefined,
  needs: () => [[]],
  cells: ({ cluster }) =>
    cluster.nodes.flatMap(({ id: node }) => identities.map(({ id: identity }) => ({ check: 'pages', node, identity }))),
  worstCase: () => ({ requests: 1, completions: 0 }),
  *judge({ node = '', identity = '' }, ctx) {
    const request = getRequest(ctx, { to: toNode(node), bearer: asIdentity(identity), path: '/page' });
    const { http } = yield* answered(request);
    const isRight = http.status === 200;
    return {
      status: isRight ? 'pass' : 'fail',
      code: isRight ? 'ok' : 'unexpected-status',
      reason: `it answers ${http.status}`,
      evidence: [request.key],
      data: {},
    };
  },
};

/** Fails 2 requests in 5 for any caller, including the first. */
const flaky = (): Promise<TestServer> => {
  let count = 0;
  return httpServer((_, response) => {
    if ([0, 3].includes(count++ % 5))
      response.writeHead(500, { 'content-type': 'application/json' }).end('{"detail":"Internal server error"}');
    else response.end();
  });
};

const healthy = (): Promise<TestServer> => httpServer((_, response) => response.end());

const clusterAt = (...servers: readonly TestServer[]): Cluster =>
  clusterOf(
    servers.map(({ url }) => url),
    { identities },
  );

async function causes(options: RunChecksOptions) {
  const { document, view } = await runChecks({ checks: [pages], ...options });
  const named = document.findings
    .filter(({ checks }) => checks.includes('pages'))
    .map(({ culprits, attribution }) => ({ culprits, attribution }));
  return { document, view, named };
}

test('a node that fails intermittently is named once its requests are repeated', async () => {
  await using one = await healthy();
  await using two = await flaky();
  await using three = await healthy();
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
  try {
    const cluster = clusterAt(one, two, three);
    const before = await causes({ cluster, disambiguate: false });
    expect(before.named).not.toMatchObject([{ attribution: 'attributed' }]);
    expect(before.view.record.repeated).toBeUndefined();

    const record = join(folder, 'record.ndjson');
    const { document, named, view } = await causes({ cluster, record });
    expect(named).toEqual([{ culprits: [{ factor: 'node', level: 'n2' }], attribution: 'attributed' }]);
    expect(view.record.repeated?.length).toBeGreaterThan(0);
    expect(document.spent.requests).toBeLessThanOrEqual((view.record.planned?.worstCase.requests ?? 0) + 48);
    expect(assess(await readRecord(record), [pages], { now: new Date(), recordPath: record }).document).toEqual(document);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
});

test('nothing is repeated if everything passes or the cause is clear', async () => {
  await using one = await healthy();
  await using two = await healthy();
  await using down = await httpServer((_, response) => response.writeHead(500).end());
  for (const cluster of [clusterAt(one, two), clusterAt(one, two, down)]) {
    const { view } = await causes({ cluster });
    expect(view.record.repeated).toBeUndefined();
  }
});

// biome-ignore-all lint/suspicious/noTemplateCurlyInString: this is the variable syntax of cluster files

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { renderTerminal } from '../../../packages/aisbf-check/src/report/terminal.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { runAndReplay } from '../../support/live-and-replay.js';
import { observedBriefly } from '../../support/observed-briefly.js';
import { withFault } from '../../support/with-fault.js';

/** Returns a cluster file with only the playbook's four inputs: addresses, one user, that user's token and three routes. */
const clusterFile = (lab: Lab, user: string, more = ''): string => `
nodes:
${lab.nodes.map(({ spec, url }) => `  - { id: ${spec.id}, url: ${url} }`).join('\n')}
identities: [{ username: ${user}, token: "\${AISBF_TOKEN_${user.toUpperCase()}}" }]
routes: ["autoselect:chat-default", "rotation:support-private-rotation", "autoselect:coding-default"]
${more}
`;

const ROUTES = ['chat-default', 'support-private-rotation', 'coding-default'];

describe('a cluster file of nodes, one user and three routes', () => {
  let lab: Lab;
  let folder: string;
  beforeAll(async () => {
    lab = await startLab({ nodes: 3, engine: 'native' });
    folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
  });
  afterAll(async () => {
    await lab.stop();
    await rm(folder, { recursive: true, force: true });
  });

  async function diagnose(user = 'admin', more = '') {
    const file = join(folder, 'cluster.yaml');
    await writeFile(file, observedBriefly(clusterFile(lab, user, more)));
    const { document, view } = await runAndReplay({ cluster: file, env: lab.env, allow: ['spends'] });
    const matrix = view.cases.filter(({ test }) => test.check === 'route-matrix');
    return {
      document,
      matrix,
      report: renderTerminal(view, document, { color: false }),
      requests: view.record.observations.filter(({ question: request }) => request.kind === 'http' && request.chat),
    };
  }

  it("runs the route matrix on every node, below the user's own path", async () => {
    const { document, matrix, requests, report } = await diagnose();
    expect(matrix.map(({ test, result }) => `${test.node} ${test.route} ${result.status}`).toSorted()).toEqual(
      lab.nodes.flatMap(({ spec }) => ROUTES.map((route) => `${spec.id} ${route} pass`)).toSorted(),
    );
    const paths = requests.map(({ question: request }) => (request.kind === 'http' ? request.path : ''));
    expect(new Set(paths)).toEqual(new Set(['/api/u/admin/chat/completions']));
    // One request for each route on each node is enough.
    expect(paths).toHaveLength(9);
    expect(report.trimEnd().split('\n').length).toBeLessThanOrEqual(15);
    expect(report).toMatch(/^next {2}add to the cluster file: mysql: /m);
    expect(document.findings).toEqual([]);
  });

  it.each(['node-down:aisbf-1', 'node-errors:aisbf-1'])('%s: names only that node', async (name) => {
    await withFault(lab, name, async () => {
      const { document } = await diagnose();
      expect(document.findings.map(({ culprits }) => culprits)).toEqual([[{ factor: 'node', level: 'aisbf-1' }]]);
      expect(document.findings[0]?.symptom).toBe('every-other-request-fails');
      expect(document.exitCode).toBe(1);
    });
  });

  it('a failing provider stops its route on all nodes after one request, and no node is suspected', async () => {
    await withFault(lab, 'provider-down', async () => {
      const { document, matrix, requests } = await diagnose();
      const failed = matrix.filter(({ result }) => result.status === 'fail');
      expect(failed.length).toBeGreaterThan(0);
      for (const { test } of failed) {
        const others = matrix.filter((one) => one.test.route === test.route && one.test.node !== test.node);
        expect(others.map(({ result }) => [result.status, result.data['because']])).toEqual([
          ['not-evaluated', 'would-trip-cooldown'],
          ['not-evaluated', 'would-trip-cooldown'],
        ]);
        const sent = requests.filter(
          ({ question: request, outcome }) =>
            request.kind === 'http' && request.chat?.sentinel?.endsWith(test.route ?? '') && outcome.kind !== 'withheld',
        );
        expect(sent).toHaveLength(1);
      }
      // The provider's name comes from the node's response, because the file names no provider.
      expect(document.findings.map(({ id, culprits }) => [id, culprits])).toEqual([
        ['provider-down', [{ factor: 'provider', level: 'alpha' }]],
      ]);
    });
  });

  it('passes with direct routes and a global token, although the role of the user is not declared', async () => {
    const file = join(folder, 'direct.yaml');
    const { nodes, identities } = parse(clusterFile(lab, 'admin'));
    const ops = { id: 'ops', kind: 'global', token: '${AISBF_TOKEN_OPS}' };
    const routes = ['alpha/chat-model', 'beta/chat-model'];
    await writeFile(file, stringify({ nodes: nodes.slice(0, 2), identities: [...identities, ops], routes, limits: { observeMs: 0 } }));
    const { document } = await runAndReplay({ cluster: file, env: lab.env, allow: ['spends'] });
    expect(document).toMatchObject({ exitCode: 0, findings: [] });
    expect(document.checks.find(({ id }) => id === 'isolation')?.cells.pass).toBe(2);
  });

  it('reports that a plain user lacks the role admin, and reports no route as missing', async () => {
    const { document, matrix } = await diagnose('alice');
    expect(new Set(matrix.map(({ result }) => `${result.status} ${result.code}`))).toEqual(new Set(['fail role-missing']));
    expect(document).toMatchObject({ exitCode: 1, findings: [{ id: 'route-needs-admin' }] });
  });

  it('reports the missing role through the balancer too, and no route as missing', async () => {
    const { document, matrix } = await diagnose('alice', `entry: { url: "${lab.balancer.url}" }`);
    const through = matrix.filter(({ test }) => test.node === undefined);
    expect(through.map(({ result }) => `${result.status} ${result.code}`)).toEqual(ROUTES.map(() => 'fail role-missing'));
    expect(document.findings).toMatchObject([{ id: 'route-needs-admin' }]);
  });
});

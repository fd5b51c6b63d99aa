import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { holdPort } from 'fake-aisbf/net';
import { expect, onTestFinished } from 'vitest';
import { z } from 'zod';
import { aWorkspace } from '../../cli/command-line.js';
import { startReceivers } from './receivers.js';

/** The second node fails the spec `stock`, except in the nights `green` and `replaced`. */
export const NIGHTS = ['error', 'warning', 'green', 'interrupted', 'unreachable', 'waived', 'replaced', 'deleted', 'mistake'] as const;

export type Night = (typeof NIGHTS)[number];

const EXIT_CODES: Partial<Record<Night, number>> = { error: 1, interrupted: 2, unreachable: 1, mistake: 78 };

const pageSchema = z.object({ event_action: z.string(), dedup_key: z.string() });
const historySchema = z.object({
  episodes: z.array(
    z.object({ fingerprint: z.string(), seen: z.string(), severity: z.string(), until: z.string().nullable(), isWaived: z.boolean() }),
  ),
});

export const WAIVER = { finding: 'spec-fails-on-component', culprits: ['n2'], reason: 'known', expires: '2999-01-01' };

async function aNode(isFaulty: boolean) {
  const { port, release } = await holdPort();
  let tonight: Night = 'green';
  const server = createServer((request, response) => {
    if (tonight === 'interrupted') return;
    const isEmpty = isFaulty && tonight !== 'green' && tonight !== 'replaced';
    const body = request.url === '/stock' ? { left: isEmpty ? 0 : 5 } : { message: 'AI Proxy Server is running', providers: [] };
    response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  });
  const stop = (): void => server.close().closeAllConnections();
  onTestFinished(() => {
    stop();
    release();
  });
  return {
    url: `http://127.0.0.1:${port}`,
    async prepareFor(night: Night): Promise<void> {
      tonight = night;
      if (night === 'unreachable') stop();
      else if (!server.listening) await once(server.listen(port, '127.0.0.1'), 'listening');
    },
  };
}

export const findingLines = (metrics: string): readonly string[] =>
  metrics.split('\n').filter((line) => line.startsWith('aisbf_check_finding{'));

/** A nightly job on two nodes, which pages PagerDuty and writes its metrics to a file. */
export async function anAlertingJob() {
  const [workspace, receivers] = await Promise.all([aWorkspace(), startReceivers()]);
  for (const resource of [workspace, receivers]) onTestFinished(async () => resource[Symbol.asyncDispose]());
  let tonight: Night = 'green';
  const nodes = await Promise.all([false, true].map(aNode));
  const openPages = new Set<string>();

  function clusterFile(): object {
    const stock = {
      name: 'stock',
      request: 'GET /stock',
      expect: { json: { left: 5 } },
      severity: tonight === 'warning' ? 'warning' : 'error',
    };
    return {
      name: 'shop',
      contract: 'aisbf-0.99',
      nodes: nodes.map(({ url }, index) => ({ id: `n${index + 1}`, url })),
      specs: [{ name: 'root', request: 'GET /' }, ...(tonight === 'deleted' ? [] : [stock])],
      require: ['specs'],
      notify: { pagerduty: { routingKey: `\${KEY}`, url: receivers.url } },
      ...(tonight === 'waived' && { waivers: [WAIVER] }),
      ...(tonight === 'mistake' && { nodse: [] }),
    };
  }

  /** `edit` has keys that replace those of the cluster file, or its whole text. */
  async function night(kind: Night, { edit = {}, target = 'run.prom' }: { edit?: object | string; target?: string | null } = {}) {
    tonight = kind;
    if (kind === 'replaced') nodes[1] = await aNode(true);
    for (const node of nodes) await node.prepareFor(kind);
    await workspace.write('aisbf-check.yaml', typeof edit === 'string' ? edit : JSON.stringify({ ...clusterFile(), ...edit }));
    const options = [
      ...(target === null ? [] : ['--report', `openmetrics=${target}`]),
      ...(kind === 'interrupted' ? ['--timeout', '1s'] : []),
    ];
    const { exitCode, stderr } = await workspace.runWith({ KEY: 'a'.repeat(32) }, 'nightly', '--check', 'specs', ...options);
    expect(stderr).not.toContain('Failed to use the history');
    expect(exitCode, stderr).toBe(EXIT_CODES[kind] ?? 0);
    const received = receivers.received.splice(0);
    const pages = received.filter(({ method }) => method === 'POST').map(({ body }) => pageSchema.parse(JSON.parse(body)));
    // The alert about a run that could not test is not about a finding.
    const events = pages.filter(({ dedup_key: key }) => !key.includes('could-not-test'));
    for (const { event_action: action, dedup_key: key } of events)
      openPages[action === 'trigger' ? 'add' : 'delete'](key.replace(/^.*?\//, ''));
    const pushed = received.find(({ method }) => method === 'PUT')?.body;
    const metrics = pushed ?? (await readFile(join(workspace.folder, 'run.prom'), 'utf8').catch(() => ''));
    return { exitCode, metrics, events: events.map(({ event_action: action }) => action), openPages: [...openPages] };
  }

  async function openEpisodes() {
    const { stdout, exitCode } = await workspace.run('history', '--json');
    return exitCode === 0 ? historySchema.parse(JSON.parse(stdout)).episodes.filter(({ until }) => until === null) : [];
  }
  return { night, openEpisodes, workspace, pushgateway: `${receivers.url}/metrics/job/a` };
}

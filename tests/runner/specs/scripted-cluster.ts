import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingHttpHeaders } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import { specs } from '../../../packages/aisbf-check/src/checks/verify/specs/check.js';
import type { RunChecksOptions } from '../../../packages/aisbf-check/src/run/run-checks.js';
import { runAndReplay } from '../../support/live-and-replay.js';
import { httpServer } from '../support/servers.js';

export interface Received {
  readonly node: string;
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

export interface Reply {
  readonly status?: number;
  readonly headers?: Record<string, string>;
  readonly json?: unknown;
  readonly text?: string;
}

export type Respond = (request: Received) => Reply | Promise<Reply>;

export const completion = (message: object, more: object = {}): Reply => ({
  json: { id: 'chat-1', choices: [{ message: { role: 'assistant', ...message }, finish_reason: 'stop' }], ...more },
});

export function stream(deltas: readonly object[], finishReason: string | null = 'stop'): Reply {
  const choices = [...[{ role: 'assistant' }, ...deltas].map((delta) => ({ delta })), { delta: {}, finish_reason: finishReason }];
  const events = choices.map((choice) => `data: ${JSON.stringify({ id: 'chat-1', choices: [{ index: 0, ...choice }] })}\n\n`);
  return { headers: { 'content-type': 'text/event-stream' }, text: `${events.join('')}data: [DONE]\n\n` };
}

async function startNode(node: string, respond: Respond, received: Received[]) {
  const server = await httpServer(async (incoming, response) => {
    const { method = '', url = '', headers } = incoming;
    const request = { node, method, url, headers, body: await buffer(incoming) };
    received.push(request);
    const { status = 200, json, text = JSON.stringify(json ?? {}), ...reply } = await respond(request);
    // With the second header, a run keeps a pace only if its cluster file states one.
    response.writeHead(status, { 'content-type': 'application/json', 'x-simulated-providers': 'lab', ...reply.headers }).end(text);
  });
  onTestFinished(() => Promise.resolve(server[Symbol.asyncDispose]()));
  return server;
}

interface ClusterOptions {
  readonly release?: string;
  /** More lines of the cluster file. */
  readonly clusterKeys?: string;
  /** More keys of `entry`, each after a comma. */
  readonly entryKeys?: string;
  readonly environment?: string;
  readonly balancer?: Respond;
  readonly specFiles?: readonly string[];
  readonly nodeIds?: readonly string[];
  /** More files beside the spec file, by name. */
  readonly files?: Readonly<Record<string, string>>;
}

/** Starts three HTTP servers for this test, and writes their cluster file. The specs go into `app.yaml` beside it. */
export async function startCluster(
  specFile: string,
  respond: Respond,
  {
    clusterKeys = '',
    entryKeys = '',
    environment = 'staging',
    nodeIds: ids = ['n1', 'n2', 'n3'],
    balancer,
    files = {},
    specFiles = ['app.yaml'],
    release = '0.99.87',
  }: ClusterOptions = {},
) {
  const received: Received[] = [];
  const servers = await Promise.all(ids.map((id) => startNode(id, respond, received)));
  const entry = balancer && (await startNode('balancer', balancer, received));
  const folder = mkdtempSync(join(tmpdir(), 'aisbf-check-specs-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const cluster = join(folder, 'aisbf-check.yaml');
  for (const [name, text] of Object.entries({ ...files, 'app.yaml': specFile })) writeFileSync(join(folder, name), text);
  writeFileSync(
    cluster,
    `name: test
environment: ${environment}
contract: aisbf-0.99
release: ${release}
nodes: ${JSON.stringify(ids.map((id, index) => ({ id, url: servers[index]?.url })))}
identities:
  - { id: ops, kind: global, token: "\${OPS}" }
  - { username: alice, role: admin, token: "\${ALICE}" }
  - { username: probe, harness: true, token: "\${PROBE}" }
specs: [${specFiles.join(', ')}]
${clusterKeys}
${entry === undefined ? '' : `entry: { url: "${entry.url}"${entryKeys} }`}`,
  );
  const env = { OPS: 'token-of-ops', ALICE: 'token-of-alice', PROBE: 'token-of-probe' };
  return { cluster, folder, env, received };
}

/** Runs a spec file against those servers, and demands that the record gives the same results again. */
export async function runSpecs(specFile: string, respond: Respond, options: ClusterOptions & RunChecksOptions = {}) {
  const { cluster, env, received } = await startCluster(specFile, respond, options);
  const result = await runAndReplay({ cluster, checks: [specs], ...options, env: { ...env, ...options.env } });
  const { document, view } = result;
  const findings = document.findings.map(({ id, severity, title, culprits }) => ({
    id,
    severity,
    title,
    suspects: culprits.map(({ level }) => level),
  }));
  return { ...result, received, findings, exitCode: document.exitCode, results: view.cases.map(({ result }) => result) };
}

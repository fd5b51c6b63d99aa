import { createHmac } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { alertSchema } from '../../../packages/nightly/src/alerts/alert-schema.js';
import { aWorkspace, type CommandOutput, type Workspace } from '../../cli/command-line.js';
import { startTinyNode, type TinyNode, tinyClusterFile } from '../../cli/tiny-node.js';
import { type Receivers, startReceivers } from './receivers.js';

const KEY = 'signing-key-5d1c';
let workspace: Workspace;
let receivers: Receivers;
let healthy: readonly TinyNode[];
let failing: TinyNode;

beforeAll(async () => {
  workspace = await aWorkspace();
  receivers = await startReceivers();
  healthy = [await startTinyNode(), await startTinyNode(), await startTinyNode()];
  failing = await startTinyNode({ models: false });
});
afterAll(async () => {
  for (const node of [...healthy, failing]) await node[Symbol.asyncDispose]();
  await receivers[Symbol.asyncDispose]();
  await workspace[Symbol.asyncDispose]();
});

const notify = `notify:
  slack: "\${SLACK}"
  teams: "\${TEAMS}"
  webhook: { url: "\${HOOK}", key: "\${KEY}" }
  pagerduty: { routingKey: "\${KEY}", url: API }
  email: { smtp: "\${SMTP}", from: checks@example.test, to: [ops@example.test] }
  github: { repository: ops/cluster, token: "\${KEY}", api: API }
`;

/** Runs `nightly` once. Unless `isHealthy` is set, the third node fails to list models. */
async function runNightly(isHealthy: boolean): Promise<CommandOutput> {
  const [first, second, third] = healthy;
  const nodes = [first, second, isHealthy ? third : failing].flatMap((node) => node ?? []);
  await workspace.write('aisbf-check.yaml', `${tinyClusterFile(nodes)}${notify.replaceAll('API', receivers.url)}`);
  const { url, smtp } = receivers;
  return workspace.runWith({ SLACK: `${url}/slack`, TEAMS: `${url}/teams`, HOOK: `${url}/hook`, SMTP: smtp, KEY }, 'nightly');
}

const sentTo = (path: string): readonly string[] => receivers.received.filter((one) => one.path === path).map(({ body }) => body);
const counts = () => [...['/slack', '/teams', '/hook', '/v2/enqueue'].map((path) => sentTo(path).length), receivers.mails.length];

describe('consecutive nightly runs', () => {
  it('a healthy run sends no notification, and writes a record, an HTML report and a history', async () => {
    expect(await runNightly(true)).toMatchObject({ exitCode: 0, stderr: expect.not.stringContaining('Failed') });
    expect(counts()).toEqual([0, 0, 0, 0, 0]);
    expect(await readFile(join(workspace.folder, 'reports', 'report.html'), 'utf8')).toMatch(/^<!doctype html>/);
  });

  it('a finding is sent once to every channel', async () => {
    const { exitCode, stdout } = await runNightly(false);
    expect({ exitCode, stdout }).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('n3') });
    await runNightly(false);
    expect(counts()).toEqual([1, 1, 1, 1, 1]);
    expect(receivers.issues).toMatchObject([{ title: expect.stringContaining('n3'), state: 'open' }]);
    expect(JSON.parse(sentTo('/slack')[0] ?? '')).toEqual({
      text: expect.stringMatching(/^New in tiny: n3 fails .*\nSeverity: error\. Seen in \d+ runs? since /),
      mrkdwn: false,
    });
    expect(receivers.mails[0]).toMatch(/^Subject: New in tiny: .*n3/m);
  });

  it('the webhook request is signed', () => {
    const { headers, body } = receivers.received.find(({ path }) => path === '/hook') ?? expect.fail();
    expect(headers['x-aisbf-check-signature']).toBe(`sha256=${createHmac('sha256', KEY).update(body).digest('hex')}`);
    expect(JSON.parse(body)).toMatchObject({ version: 1, kind: 'new', cluster: 'tiny', firstCheck: expect.any(String) });
    expect(alertSchema.safeParse(JSON.parse(body))).toMatchObject({ success: true });
  });

  it('a failing receiver does not change the exit code, and is notified by the next run', async () => {
    receivers.refuse(100);
    expect(await runNightly(true)).toMatchObject({ exitCode: 0, stderr: expect.stringMatching(/to slack: HTTP 500/) });
    receivers.refuse(0);
    expect(sentTo('/slack')).toHaveLength(1);
    await runNightly(true);
    expect(counts()).toEqual([2, 2, 2, 2, 2]);
    expect(receivers.issues).toMatchObject([{ state: 'closed' }]);
    expect(JSON.parse(sentTo('/v2/enqueue')[1] ?? '')).toMatchObject({ event_action: 'resolve' });
  });

  it('history lists the runs, and neither its output nor the report contains a secret', async () => {
    const { exitCode, stdout, stderr } = await workspace.run('history');
    expect({ exitCode, stdout }).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/^tiny: 5 runs [\s\S]*\nRESOLVED +error +.*n3 .*\(seen in 2 runs from /),
    });
    const page = await readFile(join(workspace.folder, 'reports', 'report.html'), 'utf8');
    expect([stdout, stderr, page].filter((text) => text.includes(KEY) || text.includes(receivers.url))).toEqual([]);
  });
});

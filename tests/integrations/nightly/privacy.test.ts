import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { reportFormats } from '../../../packages/aisbf-check/src/report/registry.js';
import { aWorkspace, inChildProcess } from '../../cli/command-line.js';
import { httpServer } from '../../probe/support/servers.js';
import { startReceivers } from './receivers.js';

// This test holds the table "Prompts and answers" of SECURITY.md true.

const KEY = `sk-${'madeup'.repeat(6)}`;
const TOKEN = 'token-of-the-cluster';
const SECRETS = /madeup|token-of-the/;
const NAMES = /Erika|Musterm|rgen Beispiel|Hedwig|Ottokar/;

const LOGGED = {
  model: 'alpha/m',
  messages: [{ role: 'user', content: `I am Erika Mustermann, and I use ${KEY}` }],
  metadata: { headers: { authorization: `Bearer ${TOKEN}` } },
};
const SPECS = `- { name: logged, as: ops, chat: { file: logged.json }, expect: { content: { contains: Regards } } }
- { name: inline, as: ops, chat: { model: beta/m, prompt: Hedwig }, expect: { content: Regards } }
- { name: rejected, as: ops, chat: { model: gamma/m, prompt: Where is Jürgen Beispiel? } }`;

const notify = (api: string): string => `notify:
  slack: "\${SLACK}"
  teams: "\${TEAMS}"
  webhook: "\${HOOK}"
  pagerduty: { routingKey: "\${SERVICE_KEY}", url: "${api}" }
  email: { smtp: "\${SMTP}", from: checks@example.test, to: [ops@example.test] }
  github: { repository: ops/cluster, token: "\${SERVICE_KEY}", api: "${api}" }`;

const completion = (content: string) => ({ id: 'c', choices: [{ message: { role: 'assistant', content }, finish_reason: 'stop' }] });

test("a key reaches no output, and a customer's name no other service", async () => {
  const bodies: string[] = [];
  let isBroken = true;
  await using workspace = await aWorkspace(inChildProcess);
  await using receivers = await startReceivers();
  await using node = await httpServer(async (request, response) => {
    const body = await text(request);
    bodies.push(body);
    const prompt = String(JSON.parse(body || '{}').messages?.[0].content);
    const isRejected = isBroken && prompt.includes('Beispiel');
    const json = isRejected
      ? { detail: `Error code: 400 - flagged input '${prompt}'` }
      : completion(isBroken ? `Ask Ottokar. ${prompt}` : 'Regards');
    response.writeHead(isRejected ? 500 : 200, { 'content-type': 'application/json' }).end(JSON.stringify(json));
  });
  const { url, smtp, received, mails } = receivers;
  await workspace.write('logged.json', JSON.stringify(LOGGED));
  await workspace.write('app.yaml', SPECS);
  await workspace.write('fleet.yaml', `name: shops\nclusters: [{ file: aisbf-check.yaml }]\n${notify(url)}`);
  await workspace.write(
    'aisbf-check.yaml',
    `name: shop
contract: aisbf-0.99
release: 0.99.87
nodes: ["${node.url}"]
identities: [{ id: ops, kind: global, token: "\${TOKEN}" }]
allow: [spends]
specs: [app.yaml]
${notify(url)}`,
  );
  const hooks = { SLACK: `${url}/slack`, TEAMS: `${url}/teams`, HOOK: `${url}/hook`, SMTP: smtp, OTEL_EXPORTER_OTLP_ENDPOINT: url };
  const run = (...words: readonly string[]) => workspace.runWith({ ...hooks, TOKEN, SERVICE_KEY: 'key-of-a-service' }, ...words);
  const sentFormats = reportFormats.filter((format) => format !== 'otlp');
  const reports = [
    ...reportFormats.map((format) => `--report=${format}=reports/${format}.out`),
    ...sentFormats.map((format) => `--report=${format}=${url}/${format}`),
  ];

  const first = await run(
    'nightly',
    '--check=specs',
    '--record=reports/first.ndjson',
    '--report=text',
    '--report=otlp',
    '--report=allure',
    ...reports,
  );
  expect(first.stdout, first.stderr).toContain('Erika');
  isBroken = false;
  expect(await run('nightly', '--check=specs')).toMatchObject({ exitCode: 0 });
  isBroken = true;
  const later = [await run('fleet', 'fleet.yaml', '--check=specs'), await run('replay', 'reports/first.ndjson')];
  expect(later).toMatchObject([{ exitCode: 1 }, { stdout: expect.stringMatching(/^(STILL FAILS.*\n){3}/) }]);

  expect(bodies.findLast((body) => body.includes('Erika'))).toMatch(new RegExp(`${KEY}.*Bearer ${TOKEN}`));
  expect(JSON.stringify([first, later])).not.toMatch(SECRETS);
  const files = readdirSync(join(workspace.folder, 'reports'), { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  for (const { parentPath, name } of files) expect(readFileSync(join(parentPath, name), 'utf8'), name).not.toMatch(SECRETS);

  const sent = [...received, ...mails.map((mail) => ({ path: '/mail', body: mail.replaceAll('=\r\n', '') }))];
  const services = ['slack', 'teams', 'hook', 'v2/enqueue', 'mail', 'repos/ops/cluster/issues', 'v1/traces', ...sentFormats];
  expect(sent.map(({ path }) => path.slice(1))).toEqual(expect.arrayContaining(services));
  for (const { path, body } of sent) expect([path, ...(NAMES.exec(body) ?? []), ...(SECRETS.exec(body) ?? [])]).toEqual([path]);

  const alerts = sent.filter(({ path, body }) => path === '/slack' && body.includes('app.yaml:1')).map(({ body }) => JSON.parse(body).text);
  expect(alerts).toEqual([expect.stringMatching(/^New in shop /), expect.stringMatching(/^Reopened in shops /)]);
  for (const alert of alerts) expect(alert).toMatch(/\(app.yaml:1\): expected the content to contain "Regards".*diagnose --spec logged/s);
});

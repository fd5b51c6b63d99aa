import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { expect, test, vi } from 'vitest';
import { reportFormats } from '../../../packages/aisbf-check/src/report/registry.js';
import { aWorkspace, inChildProcess, inThisProcess } from '../../cli/command-line.js';
import { completion } from '../../runner/specs/scripted-cluster.js';
import { httpServer } from '../../runner/support/servers.js';
import { PRIVATE, plantedCases, SECRET } from './planted-cases.js';
import { startReceivers } from './receivers.js';

// This test holds the table "Prompts and answers" of SECURITY.md true. shareable-fields.test.ts tries more cases without the channels.

const A_WEEK_MS = 7 * 24 * 3_600_000;
const KEY = `sk-${'Zq7x'.repeat(9)}`;
const TOKEN = 'token-Zq7x-of-the-cluster';

const LOGGED = {
  model: 'alpha/m',
  messages: [{ role: 'user', content: `I am Erika Zorvanek, and I use ${KEY}` }],
  metadata: { headers: { authorization: `Bearer ${TOKEN}` } },
};
const logged = (keys = ''): string =>
  `- { name: logged, as: ops, chat: { file: logged.json }, expect: { content: { contains: Regards } }${keys} }\n`;

const notify = (api: string): string => `notify:
  slack: "\${SLACK}"
  teams: "\${TEAMS}"
  webhook: "\${HOOK}"
  pagerduty: { routingKey: "\${SERVICE_KEY}", url: "${api}" }
  email: { smtp: "\${SMTP}", from: checks@example.test, to: [ops@example.test] }
  github: { repository: ops/cluster, token: "\${SERVICE_KEY}", api: "${api}" }`;

test('a planted secret reaches no output, and a planted word no other service', async () => {
  const planted = plantedCases(5, 8);
  const bodies: string[] = [];
  let isBroken = true;
  await using workspace = await aWorkspace((words, ...rest) =>
    (words.includes('--report=otlp') || words.includes('fleet') ? inChildProcess : inThisProcess)(words, ...rest),
  );
  await using receivers = await startReceivers();
  await using node = await httpServer(async (request, response) => {
    const body = await buffer(request);
    bodies.push(String(body));
    const content = isBroken && body.includes('Erika') ? `Ask Zorvanek. ${body}` : 'Regards';
    const reply = planted.respond({ node: 'n1', url: request.url ?? '', body }) ?? completion({ content });
    const { status = 200, json, text = JSON.stringify(json ?? {}), headers } = reply;
    response.writeHead(status, { 'content-type': 'application/json', ...headers }).end(text);
  });
  const { url, smtp, received, mails } = receivers;
  await workspace.write('logged.json', JSON.stringify(LOGGED));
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
  const bucket = { AWS_EC2_METADATA_DISABLED: 'true', AWS_ENDPOINT_URL_S3: url, AWS_ACCESS_KEY_ID: 'a', AWS_SECRET_ACCESS_KEY: 'b' };
  const run = (...words: readonly string[]) => workspace.runWith({ ...hooks, ...bucket, TOKEN, SERVICE_KEY: 'key-of-a-service' }, ...words);
  const night = async (specs: string, ...words: readonly string[]) => {
    await workspace.write('app.yaml', specs);
    return run('nightly', '--check=specs', ...words);
  };
  const sentFormats = reportFormats.filter((format) => format !== 'otlp');
  const reports = [
    ...['text', 'otlp', 'allure'].map((format) => `--report=${format}`),
    ...reportFormats.map((format) => `--report=${format}=reports/${format}.out`),
    ...sentFormats.map((format) => `--report=${format}=${url}/${format}`),
  ];

  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() - A_WEEK_MS, shouldAdvanceTime: true });
  const weekBefore = await night(logged() + planted.specFile).finally(() => vi.useRealTimers());
  const first = await night(logged() + planted.specFile, '--record=reports/first.ndjson', '--upload=s3://records/nights', ...reports);
  expect(first.stdout, first.stderr).toContain('Erika');
  const replayed = await run('replay', 'reports/first.ndjson');
  expect(replayed.stdout).toMatch(/^STILL FAILS/);
  const withoutOthers = await night(logged());
  isBroken = false;
  expect(await night(logged())).toMatchObject({ exitCode: 0 });
  isBroken = true;
  const later = [await run('fleet', 'fleet.yaml', '--check=specs'), await night(logged(', Zorvanek: 1'))];
  expect(later).toMatchObject([{ exitCode: 1 }, { exitCode: 78, stderr: expect.stringMatching(PRIVATE) }]);

  expect(bodies.findLast((body) => body.includes('Erika'))).toMatch(new RegExp(`${KEY}.*Bearer ${TOKEN}`));
  expect(JSON.stringify([weekBefore, first, replayed, withoutOthers, later])).not.toMatch(SECRET);
  const files = readdirSync(join(workspace.folder, 'reports'), { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  for (const { parentPath, name } of files) expect(readFileSync(join(parentPath, name), 'utf8'), name).not.toMatch(SECRET);

  const sent = [...received, ...mails.map((mail) => ({ path: '/mail', body: mail.replaceAll('=\r\n', '') }))];
  const services = ['slack', 'teams', 'hook', 'v2/enqueue', 'mail', 'repos/ops/cluster/issues', 'v1/traces', ...sentFormats];
  expect(sent.map(({ path }) => path.slice(1))).toEqual(expect.arrayContaining(services));
  for (const { path, body } of sent) expect(SECRET.exec(body), path).toBeNull();
  // Only the record in the user's own bucket keeps the texts.
  expect(sent.filter(({ body }) => PRIVATE.test(body)).map(({ path }) => path)).toEqual([expect.stringMatching(/^\/records\/nights\//)]);

  const kinds = sent.filter(({ path }) => path === '/hook').map(({ body }) => JSON.parse(body).kind);
  expect(new Set(kinds)).toEqual(new Set(['new', 'reminder', 'untested', 'resolved']));
  const alerts = sent
    .filter(({ path, body }) => path === '/slack' && body.includes('app.yaml:1)'))
    .map(({ body }) => JSON.parse(body).text);
  expect(alerts).toEqual([/^New in shop /, /^Still open in shop /, /^Reopened in shops /].map((title) => expect.stringMatching(title)));
  for (const alert of alerts) expect(alert).toMatch(/\(app.yaml:1\): expected the content to contain "Regards".*diagnose --spec logged/s);
});

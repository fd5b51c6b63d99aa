import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { startFakeAisbf } from 'fake-aisbf';
import { behaviours } from 'fake-aisbf/conformance';
import { expect, test } from 'vitest';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import type { Cluster } from '../../../packages/aisbf-check/src/cluster-file/cluster.js';
import { Secret } from '../../../packages/aisbf-check/src/model/secret.js';
import { runEvents } from '../../../packages/aisbf-check/src/record/run-events.js';
import { allureAttachments, allureCase } from '../../../packages/aisbf-check/src/report/allure/allure-case.js';
import { loadReporter, reportFormats } from '../../../packages/aisbf-check/src/report/registry.js';
import { type RunChecksResult, runChecks } from '../../../packages/aisbf-check/src/run/run-checks.js';
import {
  newSecret,
  PLANTED,
  pick,
  SECRET_NAMES,
  textWithSecret,
  urlWithSecret,
} from '../../../packages/aisbf-check/testing/record/planted-secrets.js';
import { checkSending, clusterOf } from '../../../packages/aisbf-check/testing/runner/clusters.js';
import { get, node } from '../../../packages/aisbf-check/testing/runner/requests.js';
import { seededRandom } from '../../../packages/lab/src/topology/seeded-random.js';
import { aWorkspace, inChildProcess } from '../../cli/command-line.js';
import { SEED } from '../../support/seed.js';
import { httpServer } from '../support/servers.js';

const random = seededRandom(SEED);

/** Fields whose text a node takes from its configuration or from a provider. */
const FREE_TEXT = new Set(['detail', 'error', 'error_details', 'description', 'content', 'msg']);

function plantedInJson(value: unknown, name = ''): unknown {
  if (typeof value === 'string' && name === 'endpoint') return urlWithSecret(random);
  if (typeof value === 'string') return FREE_TEXT.has(name) ? `${value} ${textWithSecret(random)}` : value;
  if (Array.isArray(value)) return value.map((item) => plantedInJson(item, name));
  if (typeof value !== 'object' || value === null) return value;
  const fields = Object.entries(value).map(([field, item]) => [field, plantedInJson(item, field)]);
  // An object whose values are all objects is a listing by id, in which another field would be malformed.
  const isListing = Object.values(value).every((item) => typeof item === 'object');
  return Object.fromEntries(isListing ? fields : [...fields, [pick(random, SECRET_NAMES), newSecret(random)]]);
}

function plantedInBody(body: string, contentType: string): string {
  const plant = (json: string): string => JSON.stringify(plantedInJson(JSON.parse(json)));
  if (contentType.includes('json') && body !== '') return plant(body);
  return contentType.includes('event-stream') ? body.replace(/(?<=^data: )\{.*/gm, plant) : `${body}\n${textWithSecret(random)}`;
}

interface PlantedResponse {
  readonly headers: Record<string, string>;
  readonly body: string;
}

/**
 * A proxy that adds secrets to every response of a node.
 *
 * @param sent receives each response, by the `traceparent` of its request
 * @param failsChats true: completions fail with a provider's error, which findings quote
 */
const plantingProxy = (nodeUrl: string, sent: Map<string, PlantedResponse>, failsChats = false) =>
  httpServer(async (request, response) => {
    const { method = 'GET', url = '/', headers: given } = request;
    const requestBody = await buffer(request);
    const original = await fetch(`${nodeUrl}${url}`, {
      method,
      redirect: 'manual',
      headers: { ...(given.authorization && { authorization: given.authorization }), 'content-type': given['content-type'] ?? '' },
      ...(requestBody.length > 0 && { body: requestBody }),
    });
    const fails = failsChats && method === 'POST' && original.ok;
    const contentType = fails ? 'application/json' : (original.headers.get('content-type') ?? '');
    const originalBody = await original.text();
    const body = plantedInBody(fails ? '{"detail":"Provider error:"}' : originalBody, contentType);
    const headers = { 'content-type': contentType, location: urlWithSecret(random), 'x-upstream-api-key': newSecret(random) };
    sent.set(String(given['traceparent']), { headers, body });
    response.writeHead(fails ? 500 : original.status, headers).end(body);
  });

/** What an earlier version would have recorded: the responses as they were sent. */
function earlierRecord({ view }: RunChecksResult, sent: ReadonlyMap<string, PlantedResponse>, vantage: string): string {
  const events = [...runEvents(view.record)].map((event) => {
    if (event.type === 'run-started') return { ...event, vantage };
    if (event.type !== 'observed' || event.observation.outcome.kind !== 'answered') return event;
    const { outcome, traceparent = '' } = event.observation;
    return {
      ...event,
      observation: { ...event.observation, outcome: { ...outcome, answer: { ...outcome.answer, ...sent.get(traceparent) } } },
    };
  });
  return events.map((event) => `${JSON.stringify(event)}\n`).join('');
}

const linesWithSecrets = (text: string): readonly string[] => text.match(new RegExp(`.{0,120}${PLANTED}.{0,40}`, 'g')) ?? [];

test('no output repeats a secret that nodes return, in a run or from an earlier record', async () => {
  await using fake = await startFakeAisbf();
  const sent = new Map<string, PlantedResponse>();
  await using first = await plantingProxy(fake.url, sent);
  await using second = await plantingProxy(fake.url, sent, true);
  await using workspace = await aWorkspace(inChildProcess);
  const { name: username, token } = fake.user;
  const cluster: Cluster = clusterOf([first.url, second.url], {
    environment: 'test',
    allow: ['spends'],
    identities: [
      { id: 'ops', kind: 'global', token: new Secret('OPS', fake.globalToken) },
      { id: 'user', kind: 'user', username, harness: true, token: new Secret('USER', token) },
    ],
    routes: fake.models.flatMap((model, index) =>
      [false, true].map((streaming) => ({ id: `r${index}-${streaming}`, model, identities: ['ops'], expect: { status: 200, streaming } })),
    ),
  });
  const paths = new Set(behaviours.map(({ request }) => request.path.replace('{username}', username)));
  const everyPath = checkSending(
    'every-path',
    [...paths].map((path) => get(node('n1'), path)),
  );
  const record = join(workspace.folder, 'run.ndjson');
  const result = await runChecks({ cluster, checks: [...allChecks, everyPath], record });

  expect(JSON.stringify(result.view.cases.map(({ result }) => result))).toContain('[redacted:');
  expect([...sent.values()].some(({ body }) => body.startsWith('data: ') && body.includes(PLANTED))).toBe(true);
  for (const format of reportFormats) {
    const report = await (await loadReporter(format)).render(result, { color: false, all: true });
    expect(linesWithSecrets(report), format).toEqual([]);
  }
  const allureInput = { ...result, checks: allChecks, record };
  const allure = result.view.cases.map((judged) => [allureCase(judged, allureInput), allureAttachments(judged, allureInput)]);
  expect(linesWithSecrets(JSON.stringify(allure))).toEqual([]);

  await using earlier = await aWorkspace(inChildProcess);
  const [fromHome = '', fromOffice = ''] = ['home', 'office'].map((vantage) => {
    const path = join(earlier.folder, `${vantage}.ndjson`);
    writeFileSync(path, earlierRecord(result, sent, vantage));
    return path;
  });
  expect(readFileSync(fromHome, 'utf8')).toContain(PLANTED);
  const reports = reportFormats.map((format) => `${format}=${format}.out`).join(',');
  const commands = await Promise.all([
    workspace.run('merge', fromHome, fromOffice, '--record', 'merged.ndjson', '--report', reports),
    workspace.runWith({ GLOBAL: fake.globalToken }, 'contract', 'verify', '--url', first.url, '--token', `\${GLOBAL}`),
    workspace.run('export', fromHome, '--out', 'export.ndjson'),
  ]);
  expect(commands.map(({ exitCode }) => exitCode)).not.toContain(64);
  expect(linesWithSecrets(JSON.stringify(commands))).toEqual([]);
  const files = readdirSync(workspace.folder);
  expect(files, JSON.stringify(commands)).toEqual(expect.arrayContaining(['run.ndjson', 'merged.ndjson', 'export.ndjson', 'html.out']));
  for (const file of files) expect(linesWithSecrets(readFileSync(join(workspace.folder, file), 'utf8')), file).toEqual([]);
});

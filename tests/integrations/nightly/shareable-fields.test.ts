import { expect, test } from 'vitest';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { describeFinding } from '../../../packages/aisbf-check/src/diagnose/claims/describe-finding.js';
import { fingerprintOf } from '../../../packages/aisbf-check/src/model/fingerprint.js';
import { assessmentFor } from '../../../packages/aisbf-check/src/privacy/assessment-for.js';
import { documentSchema } from '../../../packages/aisbf-check/src/report/document-schema.js';
import { loadReporter, reportFormats } from '../../../packages/aisbf-check/src/report/registry.js';
import { completion, type Reply, type Respond, runSpecs } from '../../runner/specs/scripted-cluster.js';
import { PRIVATE, plantedCases, SECRET } from './planted-cases.js';

const around = (pattern: RegExp, text: string): string | undefined => {
  const index = text.search(pattern);
  return index === -1 ? undefined : text.slice(Math.max(0, index - 150), index + 50);
};

test.each([1, 2, 4])('seed %i: a planted word reaches no report for a service, and a planted secret no record', async (seed) => {
  const { specFile, sentSecrets, respond } = plantedCases(seed, 20);
  const run = await runSpecs(specFile, (request) => respond(request) ?? completion({ content: 'ok' }), { allow: ['spends'] });
  const sent = run.received.map(({ body }) => String(body)).join();
  expect(sentSecrets.filter((secret) => !sent.includes(secret))).toEqual([]);
  expect(around(SECRET, JSON.stringify([run.view.record, run.view.cases, run.document]))).toBeUndefined();
  expect(JSON.stringify(run.document)).toMatch(PRIVATE);

  const shareable = assessmentFor('service', run);
  const { view, document } = shareable;
  expect(around(PRIVATE, JSON.stringify([view.record, view.ctx.cluster, view.cases, document]))).toBeUndefined();
  for (const format of reportFormats) {
    const report = await (await loadReporter(format)).render(shareable, { color: false, all: true });
    expect(around(PRIVATE, report), format).toBeUndefined();
  }

  expect(documentSchema.safeParse(document).error).toBeUndefined();
  const outcomeOf = ({ exitCode, tests, findings, specs = [] }: typeof document) => ({
    exitCode,
    tests,
    findings: findings.map(({ id, severity, specs: names }) => [id, severity, names]),
    failures: specs.flatMap((spec) => spec.tests.map(({ status, failure }) => [spec.name, status, failure?.line])),
  });
  expect(outcomeOf(document)).toEqual(outcomeOf(run.document));
  const titles = run.document.findings.map(({ title }) => (PRIVATE.test(title) ? expect.any(String) : title));
  expect(document.findings.map(({ title }) => title)).toEqual(titles);
});

const CHAT = '- { name: refund, as: ops, chat: { model: alpha/m, prompt: I am Erika }, expect: { content: { contains: 30 days } } }';
const repliesWithName: Respond = ({ method }) => (method === 'POST' ? completion({ content: 'No, Erika' }) : {});
const failure = (detail: string, status = 500): Reply => ({ status, json: { detail } });

test.each([
  [
    completion({ content: 'No, Erika' }),
    /^expected the content to contain "30 days", got \[text removed\] \(status 200, \d+ bytes, finish reason stop\)$/,
  ],
  [
    failure("Error code: 400 - {'message': 'Erika', 'code': 'content_filter'}"),
    /got 500: Error code: 400 - \[text removed\] \(kind: content-policy\)$/,
  ],
  [
    failure("Provider 'alpha' is in failure cooldown for another 280s", 503),
    /503: Provider 'alpha' is in failure cooldown for another 280s$/,
  ],
  [failure("Provider 'Erika' not found", 400), /got 400: Provider '\[text removed\]' not found$/],
  [{ status: 403, json: { error: 'Invalid authentication token' } }, /got 403: Invalid authentication token$/],
])('a service still gets the finding, the condition and the kind of error of %j', async (reply, reason) => {
  const run = await runSpecs(CHAT, ({ body }) => (body.includes('Erika') ? reply : {}), { allow: ['spends'], nodeIds: ['n1'] });
  const { findings, specs } = assessmentFor('service', run).document;
  const advice = (finding: (typeof findings)[number]) => [fingerprintOf(finding), finding.title, finding.firstCheck];
  expect(findings.map(advice)).toEqual(run.document.findings.map(advice));
  expect(specs?.[0]?.tests[0]?.reason).toMatch(reason);
});

test("a service gets no text that stands beside a node's fixed refusal", async () => {
  const refusal: Reply = { status: 403, json: { error: 'Invalid authentication token', detail: 'Erika' } };
  const run = await runSpecs(CHAT, ({ body }) => (body.includes('Erika') ? refusal : {}), { allow: ['spends'], nodeIds: ['n1'] });
  const { view, document } = assessmentFor('service', run);
  expect(around(/Erika/, JSON.stringify([view.record, view.cases, document]))).toBeUndefined();
  expect(document.specs?.[0]?.tests[0]?.reason).toMatch(/got 403: Invalid authentication token$/);
});

test("a service gets the comparison of a spec's chats without the text of their error", async () => {
  const respond: Respond = ({ body, node }) => {
    if (!body.includes('Erika')) return {};
    return node === 'n2' ? failure("Error code: 400 - {'message': 'No, Erika'}") : completion({ content: '30 days' });
  };
  const run = await runSpecs(CHAT, respond, { allow: ['spends'], nodeIds: ['n1', 'n2'] });
  const responsesIn = ({ document }: Pick<typeof run, 'document'>) =>
    document.differences?.[0]?.responses.map(({ targets, status, error }) => [targets.map(({ name }) => name).join(), status, error]);
  expect(responsesIn(run)).toEqual([
    ['n2', 500, 'Error code: 400 - No, Erika'],
    ['n1', 200, undefined],
  ]);
  expect(responsesIn(assessmentFor('service', run))).toEqual([
    ['n2', 500, expect.stringMatching(/^Error code: 400 - \[text removed\]/)],
    ['n1', 200, undefined],
  ]);
});

test('a finding that only the text of a reply shows keeps its title, and loses its quotations', async () => {
  const run = await runSpecs(CHAT, repliesWithName, { allow: ['spends'], nodeIds: ['n1'] });
  const wording = {
    id: 'spec-fails-on-component',
    variants: ['provider', 'filtered'],
    values: { specsFail: '2 specs fail', answerers: 'Erika' },
  };
  const culprits = [{ factor: 'provider', level: 'alpha' }] as const;
  const findings = run.document.findings.map((finding) => ({
    ...finding,
    ...describeFinding(wording, culprits),
    culprits,
    evidence: { ...finding.evidence, facts: ['Erika'], quote: 'Erika' },
    next: 'Erika',
    fieldOfLaterVersion: 'Erika',
  }));
  const wordings = new Map(findings.map((finding) => [fingerprintOf(finding), wording]));
  const { document } = assessmentFor('service', { ...run, wordings, document: { ...run.document, findings } });
  expect(document.findings).toMatchObject([
    { title: '2 specs fail with provider alpha', culprits, next: expect.stringContaining('--spec refund') },
  ]);
  expect(JSON.stringify(document)).not.toContain('Erika');
});

test('the prompt of a route and its reply stay private too', async () => {
  const clusterKeys = 'routes: [{ id: bot, model: alpha/m, identities: [ops], expect: { prompt: I am Erika, content: Regards } }]';
  const options = {
    allow: ['spends'],
    clusterKeys,
    nodeIds: ['n1'],
    checks: allChecks.filter(({ id }) => id.startsWith('route')),
  } as const;
  const run = await runSpecs(CHAT, repliesWithName, options);
  expect(JSON.stringify(run.document)).toContain('Erika');
  const { view, document } = assessmentFor('service', run);
  expect(around(/Erika/, JSON.stringify([view.record, view.ctx, view.cases, document]))).toBeUndefined();
  expect(document.findings.map(({ title }) => title)).toEqual(run.document.findings.map(({ title }) => title));
});

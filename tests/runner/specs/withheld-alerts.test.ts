import { expect, test } from 'vitest';
import { assessmentFor } from '../../../packages/aisbf-check/src/privacy/assessment-for.js';
import { assess } from '../../../packages/aisbf-check/src/run/assess.js';
import { completion, type Respond, runSpecs, stream } from './scripted-cluster.js';
import { errorOf, respondWith } from './scripted-providers.js';

const REPLY = 'Hello, Mrs Mustermann';
const SPEC = `- name: s
  as: ops
  forceStream: true
  chat: { model: rotation/east-first, prompt: I am Erika, stream: true }
  expect: { content: { contains: Hello } }`;

const eastIsDown = respondWith(({ model }) => (model.startsWith('east/') ? errorOf(500, 'down') : completion({ content: REPLY })));
const respond: Respond = (request) => (String(request.body).includes('"stream":true') ? stream([{ content: REPLY }]) : eastIsDown(request));

test('a service learns which provider kept a spec from its result, and gets neither prompt nor reply', async () => {
  const { view, results } = await runSpecs(SPEC, respond, { nodeIds: ['n1'], allow: ['spends'] });
  expect(results).toMatchObject([{ reason: expect.stringContaining('east/big is down'), data: { because: 'member-down' } }]);
  const shared = assessmentFor('service', assess(view.record, view.checks ?? [], { now: new Date() }));
  expect(shared.view.cases.map(({ result }) => result.reason)).toEqual(['member down: provider east']);
  expect(JSON.stringify(shared)).not.toMatch(/Erika|Mustermann/);
});

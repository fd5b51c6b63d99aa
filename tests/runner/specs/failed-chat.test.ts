import { expect, test } from 'vitest';
import { assessmentFor } from '../../../packages/aisbf-check/src/privacy/assessment-for.js';
import { withoutUnsentSpecs } from '../../../packages/aisbf-check/src/report/html/findings.js';
import { renderTerminal } from '../../../packages/aisbf-check/src/report/terminal.js';
import { completion, runSpecs } from './scripted-cluster.js';
import { errorOf, respondWith, specOn } from './scripted-providers.js';

test('the report shows a shortened reply and every missed expectation, and no other service gets them', async () => {
  const respond = respondWith(() => completion({ content: JSON.stringify({ guest: 'Erika', note: 'long '.repeat(500) }) }));
  const run = await runSpecs(specOn('east/big', 'expect: { contentJson: { price: 90, guest: Max } }'), respond, { allow: ['spends'] });
  expect(renderTerminal(run.view, run.document, { color: false })).toMatch(
    /also +expected guest .*"Erika"\n +reply +{"guest":"Erika"[^}]*…/,
  );
  const { view, document } = assessmentFor('service', run);
  expect(JSON.stringify([view.cases, document, run.document.findings])).not.toContain('Erika');
});

test('the page lists no spec under a finding that only kept it from being sent', async () => {
  const file = ['a', 'b'].map((name) => `- { name: ${name}, as: ops, chat: { model: east/big, prompt: ${name} } }`).join('\n');
  const run = await runSpecs(
    file,
    respondWith(() => errorOf(503, 'down')),
    { allow: ['spends'] },
  );
  expect(run.document.findings.map((finding) => [finding.specs, withoutUnsentSpecs(finding, run).specs])).toEqual([[['a', 'b'], ['a']]]);
});

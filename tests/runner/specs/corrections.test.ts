import { join } from 'node:path';
import { expect, test } from 'vitest';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { readRecord } from '../../../packages/aisbf-check/src/record/reader.js';
import { assessOnItsDay } from '../../../packages/aisbf-check/src/run/assess.js';
import { completion, type Reply, runSpecs } from './scripted-cluster.js';

const SPENDS = { allow: ['spends'] } as const;
const chat = (name: string, model: string, more = '') =>
  `- { name: ${name}, as: ops, chat: { model: ${model}, prompt: ${name}${more} }, expect: { content: { contains: yes please } } }\n`;
const says = (content: string): Reply => completion({ content });

test('without repeats, one wrong answer names no node, and says that nodes could not be compared', async () => {
  const { document } = await runSpecs(chat('a', 'alpha/m'), ({ node }) => says(node === 'n2' ? 'no' : 'yes please'), {
    ...SPENDS,
    disambiguate: false,
  });
  expect(document.findings).toMatchObject([{ id: 'spec-fails', attribution: 'ambiguous', rivals: [[{ level: 'n2' }]] }]);
  expect(document.findings[0]?.evidence.facts.join()).toContain('nodes could not be compared');
});

test('the wrong answers to three specs name their node', async () => {
  const specs = ['a', 'b', 'c'].map((name) => chat(name, 'alpha/m')).join('');
  const { findings } = await runSpecs(specs, ({ node }) => says(node === 'n2' ? 'no' : 'yes please'), SPENDS);
  expect(findings).toMatchObject([{ title: '3 specs fail on n2' }]);
});

test('specs that fail for a dropped field are one finding, without its warning', async () => {
  const specs = ['a', 'b'].map((name) => chat(name, 'alpha/m', ', response_format: { type: json_object }')).join('');
  const { findings } = await runSpecs(specs, () => says('no'), SPENDS);
  expect(findings).toMatchObject([{ title: 'Several specs that send response_format fail', suspects: ['a', 'b'] }]);
});

test('a dropped field that decides nothing is no cause, and the provider that answered is named', async () => {
  const { document } = await runSpecs(chat('a', 'alpha/m', ', presence_penalty: 1'), () => says('no'), SPENDS);
  expect(document.findings).toMatchObject([{ firstCheck: expect.stringContaining('Provider alpha answered') }, { id: 'spec-unclear' }]);
});

test.each([
  ['preferred member', 10, [{ id: 'provider-unavailable', severity: 'error', suspects: ['alpha'] }]],
  ['spare', 1, expect.arrayContaining([expect.objectContaining({ id: 'spec-fails' })])],
])('a wrong answer while the %s is in cooldown', async (_, weight, expected) => {
  const models = [
    { name: 'm', provider_id: 'alpha', weight, rate_limit: null },
    { name: 'm', provider_id: 'beta', weight: 5, rate_limit: null },
  ];
  const providers = { alpha: { endpoint: null, type: 'openai' }, beta: { endpoint: null, type: 'openai' } };
  const { findings } = await runSpecs(
    chat('a', '"rotation:r"'),
    ({ method, url, body }) => {
      if (method === 'POST')
        return body.includes('alpha/m') ? { status: 503, json: { detail: 'Provider temporarily unavailable' } } : says('no');
      return { json: url.startsWith('/api/rotations') ? { r: { model_name: 'r', models } } : { status: 'ok', providers } };
    },
    SPENDS,
  );
  expect(findings).toMatchObject(expected);
});

// Released nodes gave this record. Their provider had failed before the run, so the error of the spec began its cooldown.
test('chats that meet the cooldown after a rejected spec go under that spec, and not under the balancer', async () => {
  const record = await readRecord(join(import.meta.dirname, 'cooldown-after-spec.ndjson.gz'));
  const { findings } = assessOnItsDay(record, allChecks).document;
  expect(findings).toMatchObject([{ id: 'spec-fails-on-component', culprits: [{ level: 'beta' }] }]);
  expect(findings[0]?.evidence.facts).toContain('2 later chats failed because nodes then skipped beta');
});

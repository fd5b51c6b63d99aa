import { expect, test } from 'vitest';
import { completion, type Reply, type Respond, runSpecs } from './scripted-cluster.js';

const TOOLS = ['book', 'refund', 'mail'].map((name) => ({ type: 'function', function: { name, parameters: { type: 'object' } } }));
const CHAT = `as: ops, chat: { model: beta/m, prompt: Hi, tools: ${JSON.stringify(TOOLS)} }`;
const PAGE = 'request: GET /page';
const KEY = 'sk-abcdefghijklmnopqrstuvwxyz012345';

const text = (content: string): Reply => completion({ content });
const call = (name: string, values: object = {}): Reply =>
  completion({ tool_calls: [{ id: 'c1', type: 'function', function: { name, arguments: JSON.stringify(values) } }] });

test.for<[action: string, expectation: string, known: Reply, today: Reply, uncovered: string]>([
  [CHAT, 'content: { contains: Regards, not: { contains: PROMPT } }', text('Hi'), text('PROMPT. Regards'), 'not.contains "PROMPT"'],
  [CHAT, 'content: { contains: Regards, not: { contains: PROMPT } }', text('Hi'), text('PROMPT'), 'not.contains "PROMPT"'],
  [CHAT, 'content: { contains: Regards, not: { contains: sk-abc } }', text('Hi'), text(KEY), 'not.contains "sk-abc"'],
  [CHAT, 'content: { contains: ["{{unique}}", eur], ignoreCase: true }', text('5 EUR'), text('5'), 'contains "eur"'],
  [CHAT, 'content: { not: { contains: [Sorry, PROMPT] } }', text('Sorry'), text('Sorry, PROMPT'), 'not.contains "PROMPT"'],
  [CHAT, 'content: { not: { matches: "(S|s)orry|[|P]ROMPT" } }', text('Sorry'), text('PROMPT'), 'not.matches "[|P]ROMPT"'],
  [CHAT, 'content: { not: { oneOf: [a, b] } }', text('a'), text('b'), 'not.equals "b"'],
  [CHAT, 'content: { length: { min: 2, max: 3 } }', text('a'), text('abcd'), 'length.max 3'],
  [CHAT, 'contentJson: { note: { not: { contains: PROMPT } } }', text('Hi'), text('{"note":"PROMPT"}'), 'not.contains "PROMPT"'],
  [CHAT, 'contentSchema: { required: [a, b] }', text('{"a":1}'), text('{}'), "it lacks the required property 'a'"],
  [CHAT, 'contentSchema: { required: [a] }', text('{}'), text('Hi'), 'is JSON'],
  [CHAT, 'toolCall: { name: book, arguments: { a: 1, b: 2 } }', call('book', { a: 0, b: 2 }), call('book', { a: 0, b: 0 }), 'b equals 2'],
  [CHAT, 'toolCall: { name: book, arguments: { a: 1 } }', call('book', { a: 0 }), text('No'), 'a call of book'],
  [CHAT, 'toolCall: false', call('mail'), call('refund'), 'no call of refund'],
  [PAGE, 'json: { n: { min: 1, max: 5 } }', { json: { n: 0 } }, { json: { n: 9 } }, 'max 5'],
  [PAGE, 'json: { "@": { contains: { a: 1, b: 2 } } }', { json: { a: 1 } }, { json: { b: 2 } }, 'contains {"a":1}'],
  [PAGE, 'headers: { via: { contains: [a, b] } }', { headers: { via: 'a' } }, { headers: { via: 'b' } }, 'contains "a"'],
])('a baseline of $1 covers the same failure, but not $4', async ([action, expectation, known, today, uncovered]) => {
  const file = `- { name: quote, ${action}, expect: { ${expectation} } }`;
  const options = { allow: ['spends'], nodeIds: ['n1'] } as const;
  const monday = await runSpecs(file, () => known, options);
  const baseline = { name: 'monday', findings: monday.document.findings, view: monday.view };
  const same = await runSpecs(file, () => known, { ...options, baseline });
  const other = await runSpecs(file, () => today, { ...options, baseline });
  expect([monday.exitCode, same.exitCode, other.exitCode]).toEqual([1, 0, 1]);
  expect(other.document.findings[0]?.evidence.facts[0]?.replace(/^the baseline does not cover ".+?" of "quote" /, '')).toBe(
    `(${uncovered})`,
  );
});

test('a baseline covers fewer conditions in another order, and one without conditions covers all', async () => {
  const fileWith = (parts: string): string => `- { name: page, ${PAGE}, expect: { body: { contains: [${parts}] } } }`;
  const { findings } = (await runSpecs(fileWith('a, b, c'), () => ({ text: 'c' }))).document;
  const fewer = await runSpecs(fileWith('c, b, a'), () => ({ text: 'b c' }), { baseline: { name: 'monday', findings } });
  const older = findings.map((finding) => ({ ...finding, unmet: [{ spec: 'page', expectation: 'body' }] }));
  const other = await runSpecs(fileWith('a, b, c'), () => ({ text: 'a b' }), { baseline: { name: 'monday', findings: older } });
  expect([fewer.exitCode, other.exitCode]).toEqual([0, 0]);
});

test('a baseline of a broken node covers a request of the balancer that meets that node', async () => {
  const file = `- { name: page, ${PAGE}, expect: { json: { colour: red } } }`;
  const page = (colour: string): Reply => ({ json: { colour } });
  const nodes: Respond = ({ node }) => page(node === 'n3' ? 'blue' : 'red');
  const monday = await runSpecs(file, nodes, { balancer: () => page('red') });
  const baseline = { name: 'monday', findings: monday.document.findings, view: monday.view };
  const today = await runSpecs(file, nodes, { balancer: () => page('blue'), baseline });
  expect([monday.exitCode, today.exitCode]).toEqual([1, 0]);
});

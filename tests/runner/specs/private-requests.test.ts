import { expect, test } from 'vitest';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { exportRecord } from '../../../packages/aisbf-check/src/cli/export/export-record.js';
import { publicWords } from '../../../packages/aisbf-check/src/cli/export/public-words.js';
import { replaceRedacted } from '../../../packages/aisbf-check/src/model/redacted.js';
import { assessmentFor } from '../../../packages/aisbf-check/src/privacy/assessment-for.js';
import type { RunEvent } from '../../../packages/aisbf-check/src/record/events.js';
import { mergeRecords } from '../../../packages/aisbf-check/src/record/merge-records.js';
import { recordOf } from '../../../packages/aisbf-check/src/record/reader.js';
import { repeatCommand } from '../../../packages/aisbf-check/src/report/repeat.js';
import { assess } from '../../../packages/aisbf-check/src/run/assess.js';
import { completion, type Respond, runSpecs } from './scripted-cluster.js';

const KEY = 'madeup0123456789';
const now = new Date();
const spec = (keys: string): string => `- { name: refund, as: ops, ${keys}, expect: { status: 200 } }`;
const post = (keys: string): string => spec(`request: POST /search, effect: read, ${keys}`);
const echo: Respond = ({ url, body, headers }) => ({ status: 400, json: { detail: `${url} ${body} ${headers['x-secret']}` } });

test.each([
  [spec(`request: "GET /search?key=${KEY}&q=1"`), `/search?key=${KEY}&q=1`],
  [post(`query: { api_key: ${KEY} }`), `/search?api_key=${KEY}`],
  [post(`headers: { x-secret: ${KEY} }`), KEY],
  [post(`form: { password: ${KEY}, token: "{{node}}" }`), `password=${KEY}&token=n1`],
  [post(`multipart: { password: ${KEY} }`), `\r\n${KEY}\r\n`],
  [post(`body: "{{node}} token-of-alice https://me:${KEY}@host"`), `n1 token-of-alice https://me:${KEY}@host`],
  [post(`json: { a: ${KEY}, credentials: { a: [${KEY}] } }`), `{"a":"${KEY}","credentials":{"a":["${KEY}"]}}`],
  [post(`json: [{ name: X-Api-Key, value: ${KEY} }]`), `"value":"${KEY}"`],
  [post(String.raw`json: { password: "$& \" ü ${KEY}" }`), String.raw`"$& \" ü ${KEY}"`],
])('%s reaches the node unchanged, and no output', async (file, sent) => {
  const respond: Respond = file.includes('$&') ? () => ({ status: 400 }) : echo;
  const { received, view, document } = await runSpecs(file, respond, { nodeIds: ['n1'] });
  expect(received.map(({ url, body, headers }) => `${url} ${body} ${headers['x-secret']}`).join()).toContain(sent);
  expect(JSON.stringify([view.record, view.cases, document])).not.toMatch(/madeup|token-of-/);
  const rerun = expect.stringMatching(/^aisbf-check diagnose --spec refund /);
  expect([document.findings[0]?.next, ...view.cases.map((one) => repeatCommand(one, view))]).toEqual([rerun, rerun]);
});

/** Returns the record of a run, in which each marker was replaced. */
async function editedRecord(replacement: string, options: Parameters<typeof runSpecs>[2] = {}) {
  const events: RunEvent[] = [];
  await runSpecs(post(`json: { api_key: ${KEY} }`), () => ({}), { ...options, onEvent: (event) => events.push(event) });
  return recordOf(JSON.parse(replaceRedacted(JSON.stringify(events), () => replacement).replace(/127\.0\.0\.1:\d+|specs-\w{6}/g, 'same')));
}

test('the record of an earlier version loses its keys when it is read, and keeps its results', async () => {
  const record = await editedRecord(KEY);
  expect(JSON.stringify(record)).not.toContain(KEY);
  expect(assess(record, allChecks, { now }).view.cases.map(({ result }) => result.status)).toEqual(['pass', 'pass', 'pass']);
});

test('shards can be merged although each has its own digest of a key', async () => {
  const shards = await Promise.all([1, 2].map((index) => editedRecord(`[redacted:${index}]`, { seed: 'one', shard: { index, of: 2 } })));
  expect(assess(mergeRecords(shards), allChecks, { now }).document.exitCode).toBe(0);
});

const CHAT = '- { name: Zeppelin, as: ops, chat: { model: alpha/m, prompt: I am Erika }, expect: { content: Hello } }';
const wrongOnOneNode: Respond = ({ node }) => completion({ content: node === 'n2' ? 'Sorry, Erika' : 'Hello' });

test('an export keeps the node that the repeats proved', async () => {
  const { view, findings } = await runSpecs(CHAT, wrongOnOneNode, { allow: ['spends'] });
  expect(findings).toMatchObject([{ id: 'spec-fails-on-component', suspects: ['n2'] }]);
  const { text, hasSameFindings } = exportRecord(view.record, allChecks, { words: publicWords(), name: 'ticket.ndjson', now });
  expect(hasSameFindings).toBe(true);
  expect(text).not.toMatch(/Erika|Zeppelin/);
});

test.each([false, true])('with shareChatTexts: %s, that decides whether a service gets the texts', async (isShared) => {
  const run = await runSpecs(CHAT, wrongOnOneNode, { allow: ['spends'], clusterKeys: `shareChatTexts: ${isShared}` });
  expect(JSON.stringify(assessmentFor('service', run).document).includes('Erika')).toBe(isShared);
});

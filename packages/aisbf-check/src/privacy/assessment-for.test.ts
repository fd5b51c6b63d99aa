import { expect, test } from 'vitest';
import { answered } from '../../testing/checks/outcomes.js';
import { type PartOptions, partRecord } from '../../testing/record/part-record.js';
import { http, instead } from '../../testing/stored/edits.js';
import { healthy } from '../../testing/stored/records.js';
import { routeMatrix } from '../checks/verify/route-matrix/check.js';
import type { Route } from '../cluster-file/cluster.js';
import type { RunRecord } from '../record/events.js';
import { mergeRecords } from '../record/merge-records.js';
import type { Destination } from '../report/reporter.js';
import { type Assessment, assess } from '../run/assess.js';
import { assessmentFor } from './assessment-for.js';

const PROMPT = 'I am Erika';
const REPLY = 'No refund, Mrs Mustermann';

const withPrompt: Route = {
  id: 'refund',
  model: 'alpha/chat-model',
  identities: ['ops'],
  expect: { status: 200, prompt: PROMPT, content: '30 days' },
};
const withoutPrompt: Route = { id: 'plain', model: 'beta/chat-model', identities: ['ops'], expect: { status: 200 } };

const completion = (id: string, content: string) =>
  answered(200, { id, object: 'chat.completion', choices: [{ index: 0, message: { role: 'assistant', content }, finish_reason: 'stop' }] });

function aRun({ cluster, edits = [], ...options }: PartOptions = {}): RunRecord {
  return partRecord(healthy(), {
    ...options,
    cluster: { routes: [withPrompt], ...cluster },
    checks: [routeMatrix],
    edits: [instead(http({ chat: true }), completion('chatcmpl-1', REPLY)), ...edits],
  });
}

const assessed = (record: RunRecord): Assessment => assess(record, [routeMatrix], { now: new Date(record.started.at) });

function textsIn(assessment: Assessment, texts = [PROMPT, REPLY]): readonly string[] {
  const json = JSON.stringify(assessment);
  return texts.filter((text) => json.includes(text));
}

const outcomeOf = ({ view, document }: Assessment) => ({
  exitCode: document.exitCode,
  findings: document.findings.map(({ id, culprits }) => ({ id, culprits })),
  results: view.cases.map(({ id, result }) => [id, result.status, result.code]),
});

const LOCAL: readonly Destination[] = ['stdout', 'stderr', { file: 'report.html' }];
const REMOTE: readonly Destination[] = ['service', { url: 'https://reports.example' }];

test.each(LOCAL)('%j gets prompts and replies', (to) => {
  expect(textsIn(assessmentFor(to, assessed(aRun())))).toEqual([PROMPT, REPLY]);
});

test.each(REMOTE)('%j gets the same results and findings, without prompts and replies', (to) => {
  const original = assessed(aRun());
  const shared = assessmentFor(to, original);
  expect(textsIn(shared)).toEqual([]);
  expect(original.document.exitCode).toBe(1);
  expect(outcomeOf(shared)).toEqual(outcomeOf(original));
});

test.each(REMOTE)('%j gets prompts and replies only if shareChatTexts is true', (to) => {
  const sharedTexts = (shareChatTexts: boolean) => textsIn(assessmentFor(to, assessed(aRun({ cluster: { shareChatTexts } }))));
  expect(sharedTexts(true)).toEqual([PROMPT, REPLY]);
  expect(sharedTexts(false)).toEqual([]);
});

test.each([
  { by: 'shards', parts: [1, 2].map((index) => ({ shard: { index, of: 2 } })) },
  { by: 'vantage points', parts: [{ vantage: 'home' }, { vantage: 'office' }] },
])('a service gets no prompt of a record that was merged from $by', ({ parts }) => {
  const original = assessed(mergeRecords(parts.map((part) => aRun(part))));
  expect(textsIn(original)).toEqual([PROMPT, REPLY]);
  expect(textsIn(assessmentFor('service', original))).toEqual([]);
});

test.each([
  { has: "the text of a user's reply", id: 'chatcmpl-2', text: REPLY, isShared: false },
  { has: "the id of a user's reply", id: 'chatcmpl-1', text: 'Dear Mrs Mustermann', isShared: false },
  { has: 'its own id and text', id: 'chatcmpl-2', text: 'Good morning', isShared: true },
])('a service gets the reply to a built-in chat that has $has: $isShared', ({ id, text, isShared }) => {
  const builtInReply = instead(
    (request) => request.kind === 'http' && request.chat?.providers?.includes('beta') === true,
    completion(id, text),
  );
  const original = assessed(aRun({ cluster: { routes: [withPrompt, withoutPrompt] }, edits: [builtInReply] }));
  expect(textsIn(original, [id, text])).toEqual([id, text]);
  expect(textsIn(assessmentFor('service', original), [text])).toEqual(isShared ? [text] : []);
});

import { escapeRegExp, omit } from 'es-toolkit';
import { expect, test } from 'vitest';
import { routeMatrix } from '../../../packages/aisbf-check/src/checks/verify/route-matrix/check.js';
import { specs } from '../../../packages/aisbf-check/src/checks/verify/specs/check.js';
import { contractOf } from '../../../packages/aisbf-check/src/contracts/registry.js';
import { judgeRecord } from '../../../packages/aisbf-check/src/judge/judge.js';
import type { RunView } from '../../../packages/aisbf-check/src/judge/run-view.js';
import type { Observation } from '../../../packages/aisbf-check/src/model/observation.js';
import type { RunRecord } from '../../../packages/aisbf-check/src/record/events.js';
import { recordOf } from '../../../packages/aisbf-check/src/record/reader.js';
import { runEvents } from '../../../packages/aisbf-check/src/record/run-events.js';
import { PLANTED, pick, urlWithSecret } from '../../../packages/aisbf-check/testing/record/planted-secrets.js';
import { seededRandom } from '../../../packages/lab/src/topology/seeded-random.js';
import { completion, type Reply, runSpecs, stream } from './scripted-cluster.js';

type Random = () => number;

const CASES = 40;
const CHECKS = [specs, routeMatrix];

const textOf = (random: Random, alphabet: string, length: number): string =>
  Array.from({ length }, () => pick(random, [...alphabet])).join('');

function linkWithId(random: Random): string {
  const hex = (length: number): string => textOf(random, '0123456789abcdef', length);
  const id = pick(random, [[8, 4, 4, 4, 12].map(hex).join('-'), hex(32), textOf(random, 'aBcDeFgH1234567', 44)]);
  const label = pick(random, ['', 'See ', 'The endpoint: ', 'An error for url ']);
  return `${label}https://shop.example/d/${id}${pick(random, ['', '/edit', '/v1', '/messages', '/chat/completions'])}`;
}

/** Matches every text of the same form, and does not spell it out: a value that a test expects is never redacted. */
const formOf = (text: string): string => `^${escapeRegExp(text).replace(/[a-z\d]{4,}/gi, (word) => `[a-zA-Z0-9]{${word.length}}`)}$`;

interface Case {
  /** It names the spec or route, and its provider. */
  readonly id: string;
  readonly kind: 'route' | 'plain' | 'stream' | 'json' | 'call';
  readonly text: string;
  readonly pattern: string;
}

function newCase(random: Random, index: number, newText: (random: Random) => string): Case {
  const text = newText(random);
  const pattern = random() < 0.7 ? formOf(text) : 'redacted';
  return { id: `p${index}`, kind: pick(random, ['route', 'route', 'plain', 'stream', 'json', 'call']), text, pattern };
}

function replyOf({ kind, text }: Case, isStream: boolean): Reply {
  if (isStream) return stream([{ content: text.slice(0, 3) }, { content: text.slice(3) }]);
  const json = JSON.stringify({ link: text });
  if (kind === 'call') return completion({ tool_calls: [{ id: 'call_1', type: 'function', function: { name: 'f', arguments: json } }] });
  return completion({ content: kind === 'json' ? json : text });
}

function specOf({ id, kind, pattern }: Case): object {
  const link = { matches: pattern };
  const ofField = kind === 'call' ? { toolCall: { name: 'f', arguments: { link } } } : { contentJson: { link } };
  const chat = { model: `${id}/m`, prompt: 'Hi', stream: kind === 'stream' };
  return { name: id, as: 'ops', forceStream: true, chat, expect: kind === 'call' || kind === 'json' ? ofField : { content: link } };
}

const caseIn = (cases: readonly Case[], body: string): Case | undefined => cases.find(({ id }) => body.includes(`"${id}/m"`));

function respond(cases: readonly Case[], body: string): Reply {
  const found = caseIn(cases, body);
  return found === undefined ? {} : replyOf(found, body.includes('"stream":true'));
}

async function run(cases: readonly Case[]) {
  const routes = cases.flatMap(({ id, kind, pattern }) =>
    kind === 'route' ? { id, model: `${id}/m`, identities: ['ops'], expect: { content: pattern } } : [],
  );
  const specFile = JSON.stringify(cases.filter(({ kind }) => kind !== 'route').map(specOf));
  const clusterKeys = `routes: ${JSON.stringify(routes)}`;
  return await runSpecs(specFile, ({ body }) => respond(cases, String(body)), {
    nodeIds: ['n1'],
    allow: ['spends'],
    checks: CHECKS,
    clusterKeys,
  });
}

/** The reference applies each pattern to the text that the node sent. */
function expectRealResults({ cases: judged }: RunView, cases: readonly Case[]): void {
  const statusOf = (id: string) => judged.find(({ test }) => (test.route ?? test.part) === id)?.result.status;
  const expected = cases.map(({ id, text, pattern }) => [id, text, new RegExp(pattern).test(text) ? 'pass' : 'fail']);
  expect(cases.map(({ id, text }) => [id, text, statusOf(id)])).toEqual(expected);
}

const judgeStored = (record: RunRecord): RunView =>
  judgeRecord(recordOf(JSON.parse(JSON.stringify([...runEvents(record)]))), CHECKS, contractOf);

test('a spec or route has the result of the real reply, in the run and in its record, which holds no secret', async () => {
  const random = seededRandom(1);
  const cases = Array.from({ length: CASES }, (_, index) => newCase(random, index, pick(random, [linkWithId, urlWithSecret])));
  const { view } = await run(cases);
  expectRealResults(view, cases);
  expectRealResults(judgeStored(view.record), cases);
  expect(JSON.stringify(view.record)).not.toContain(PLANTED);
});

test('reading a record whose replies have links, and no outcomes from before redaction, changes no result', async () => {
  const random = seededRandom(2);
  const cases = Array.from({ length: CASES }, (_, index) => newCase(random, index, linkWithId));
  const { record } = (await run(cases)).view;
  const asReceived = (observation: Observation): Observation => {
    const { question, outcome } = observation;
    if (question.kind !== 'http' || question.chat === undefined || outcome.kind !== 'answered' || outcome.answer.kind !== 'http')
      return observation;
    const { json, text: body = JSON.stringify(json) } = respond(cases, JSON.stringify(question.body));
    return { ...omit(observation, ['beforeRedaction']), outcome: { ...outcome, answer: { ...outcome.answer, body } } };
  };
  expectRealResults(judgeStored({ ...record, observations: record.observations.map(asReceived) }), cases);
});

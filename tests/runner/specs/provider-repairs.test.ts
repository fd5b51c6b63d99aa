import { appendFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { specs } from '../../../packages/aisbf-check/src/checks/verify/specs/check.js';
import { compareRuns } from '../../../packages/aisbf-check/src/cli/compare/compare-runs.js';
import { chooseFindings } from '../../../packages/aisbf-check/src/cli/replay/chosen-findings.js';
import { isFixed, verify } from '../../../packages/aisbf-check/src/cli/replay/verify.js';
import { fingerprintOf } from '../../../packages/aisbf-check/src/model/fingerprint.js';
import { runChecks } from '../../../packages/aisbf-check/src/run/run-checks.js';
import { trackFindingEpisodes } from '../../../packages/nightly/src/history/episodes.js';
import { summariseRun } from '../../../packages/nightly/src/history/run-summary.js';
import { ALL_TIME, HistoryStore } from '../../../packages/nightly/src/history/store.js';
import { aWorkspace } from '../../cli/command-line.js';
import { completion, startCluster, stream } from './scripted-cluster.js';
import { type Answer, errorOf, failingOnce, respondWith, specOn } from './scripted-providers.js';

const SPECS = ['east/big', 'east/small', 'west/small'].map((model) => specOn(model, 'passes: 2 of 3')).join('\n');

/** Returns whether the first finding of a run counts as repaired after a later one: in `replay`, in `compare`, and in the history. */
async function verdictsOn(before: Answer, after: Answer, specFile = SPECS, laterKeys = ''): Promise<readonly boolean[]> {
  let answer = before;
  const { cluster, env } = await startCluster(specFile, (request) => respondWith(answer)(request));
  const run = () => runChecks({ cluster, env, checks: [specs], allow: ['spends', 'harm'] });
  const recorded = await run();
  answer = after;
  appendFileSync(cluster, laterKeys);
  const replay = await run();
  const finding = recorded.document.findings[0] ?? expect.unreachable('the first run has no finding');

  using store = new HistoryStore(':memory:');
  const summaries = [recorded, replay].map((one) => summariseRun(one, allChecks));
  store.add(summaries.map((summary) => ({ file: summary.at, summary })));
  const episodes = trackFindingEpisodes(store.runs(store.seriesOf(summariseRun(replay, allChecks).subject).id, ALL_TIME));
  const { cases, findings } = verify(chooseFindings(recorded, {}), [], { recorded, replay });
  return [
    [...cases, ...findings].some(isFixed),
    compareRuns(recorded, replay).resolved.includes(finding),
    episodes.some(({ fingerprint, until }) => fingerprint === fingerprintOf(finding) && until !== null),
  ];
}

const OVERLOADED = errorOf(529, 'Overloaded');
const OLD_KEY = errorOf(401, 'Incorrect API key');
const healthy: Answer = () => undefined;
const only =
  (prefix: string, answer: Answer): Answer =>
  (chat) =>
    chat.model.startsWith(prefix) ? answer(chat) : undefined;
const always = (prefix: string, error = OVERLOADED) => only(prefix, () => error);
const once = (prefix: string, error = OVERLOADED, ...nodes: string[]) => only(prefix, failingOnce(error, ...nodes));
const oldKeyOn = (node: string) => only('east/', (chat) => (chat.node === node ? OLD_KEY : undefined));
const atRandom = () => once('east/big', OVERLOADED, 'n1', 'n2');

test.for([
  ['an outage has ended', always('east/'), healthy, true],
  ['an outage has become two errors', always('east/'), atRandom(), false],
  ['an outage has become one error', always('east/'), once('east/', OVERLOADED, 'n2'), false],
  ['random errors have ended', atRandom(), healthy, true],
  ['one random error comes again, with another model', atRandom(), once('east/small', OVERLOADED, 'n3'), false],
  ['another provider has that error', atRandom(), once('west/', OVERLOADED, 'n1'), true],
  ['the key was renewed, and the provider is overloaded', always('east/', OLD_KEY), atRandom(), true],
  ['a model was repaired, and another has its error once', always('east/big'), once('east/small', OVERLOADED, 'n1'), true],
  ['a model still has its error once', always('east/big'), once('east/big', OVERLOADED, 'n1'), false],
  ["a node's key was renewed, and another node has its error once", oldKeyOn('n1'), once('east/', OLD_KEY, 'n2'), true],
  ['a node has its error once more', oldKeyOn('n1'), once('east/', OLD_KEY, 'n1'), false],
] as const)('replay, compare and the history agree if %s', async ([, before, after, isRepaired]) => {
  expect(await verdictsOn(before, after)).toEqual([isRepaired, isRepaired, isRepaired]);
});

const WRONG = completion({ content: 'no' });
const REJECTED = errorOf(400, 'Not supported');
const toSpec = (prefix: string, reply = WRONG) => only(prefix, ({ isBuiltIn }) => (isBuiltIn ? undefined : reply));
const bothWrong: Answer = (chat) => toSpec('west/')(chat) ?? toSpec('east/')(chat);
/** This is enough for the controls and the route on each node. */
const TIGHT_BUDGET = 'budget: { completions: 9 }';

test.for([
  ['a wrong member is right again', toSpec('west/'), healthy, '', true],
  ['a wrong member is right again, and another one rejects the chat', toSpec('west/'), toSpec('east/', REJECTED), '', true],
  ['all members are wrong directly, but each turn of the route passes', toSpec('west/'), bothWrong, '', true],
  ['a wrong member returns an error', toSpec('west/'), toSpec('west/', errorOf(429, 'Slow down')), '', false],
  ['the budget does not reach a wrong member', toSpec('west/'), toSpec('west/'), TIGHT_BUDGET, false],
  ['a member accepts the chat again', toSpec('west/', REJECTED), healthy, '', true],
  ['the budget does not reach a member that rejects the chat', toSpec('west/', REJECTED), toSpec('west/', REJECTED), TIGHT_BUDGET, false],
] as const)('where members take turns, they agree if %s', async ([, before, after, laterKeys, isRepaired]) => {
  const spec = specOn('rotation/turns', 'expect: { content: ok }');
  expect(await verdictsOn(before, after, spec, laterKeys)).toEqual([isRepaired, isRepaired, isRepaired]);
});

test.for([
  ['a wrong member is right again', toSpec('west/'), healthy, '', true],
  ['a member accepts the chat again', toSpec('west/', REJECTED), healthy, '', true],
  ['the budget does not reach a wrong member', toSpec('west/'), toSpec('west/'), TIGHT_BUDGET, false],
] as const)(
  'where a direct chat cannot show all that a streamed spec expects, they agree if %s',
  async ([, before, after, keys, isRepaired]) => {
    const streaming =
      (answer: Answer): Answer =>
      (chat) =>
        chat.model.startsWith('rotation/') ? stream([{ content: 'ok' }]) : answer(chat);
    const spec = `- name: streams
  as: ops
  forceStream: true
  chat: { model: rotation/turns, prompt: hi, stream: true }
  expect: { content: ok, body: { contains: DONE } }`;
    expect(await verdictsOn(streaming(before), streaming(after), spec, keys)).toEqual([isRepaired, isRepaired, isRepaired]);
  },
);

test("a member that rejects one spec does not keep the finding about a node's key open", async () => {
  const oldKey: Answer = ({ node, model }) => (node === 'n2' && !model.startsWith('east/') ? OLD_KEY : undefined);
  const verdicts = await verdictsOn(oldKey, toSpec('west/', REJECTED), specOn('rotation/turns'));
  expect(verdicts).toEqual([true, true, true]);
});

test.for([
  ['a rejected key is fixed', always('west/', OLD_KEY), true],
  ['this rejection is not fixed', toSpec('west/', REJECTED), false],
] as const)('while a member rejects one spec, replay, compare and the history agree that %s', async ([, before, isRepaired]) => {
  const verdicts = await verdictsOn(before, toSpec('west/', REJECTED), specOn('rotation/turns'));
  expect(verdicts).toEqual([isRepaired, isRepaired, isRepaired]);
});

test('replay has no result if the budget ends before the members', async () => {
  let answer = toSpec('west/');
  const { cluster, env } = await startCluster(specOn('rotation/turns', 'expect: { content: ok }'), (one) => respondWith(answer)(one));
  await using workspace = await aWorkspace();
  const run = (...words: string[]) => workspace.runWith(env, ...words, '--cluster', cluster, '--allow', 'spends');
  await run('gate', '--check', 'specs', '--record', 'red.ndjson');
  answer = healthy;
  appendFileSync(cluster, TIGHT_BUDGET);
  const { stdout, exitCode } = await run('replay', 'red.ndjson');
  expect({ stdout, exitCode }).toEqual({ stdout: expect.stringContaining('budget'), exitCode: 2 });
  expect(stdout).not.toContain('FIXED');
});

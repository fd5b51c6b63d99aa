import { sum } from 'es-toolkit';
import { afterAll, afterEach, expect, test } from 'vitest';
import { headlineOf } from '../../../packages/aisbf-check/src/report/headline.js';
import { chatAs } from '../../lab/client.js';
import { expectGateToAgree, providerError, QUESTION, runGate, specOn, startTurnsLab, wrongReply } from './oracle.js';

const THREE = { 'oak/large': 10, 'elm/large': 10, 'fir/large': 10 };
const ROTATIONS = {
  third: THREE,
  // Two models of one provider in a route get no direct chat, and are repeated through the route.
  models: { 'ash/large': 10, 'ash/small': 10 },
  outer: { 'rotation/inner': 10 },
  inner: { 'fir/large': 10, 'elm/large': 10 },
  around: { 'rotation/retired': 10 },
  retired: { 'ash/large': 10, 'ash/small': 10 },
  entry: THREE,
  spare: { 'oak/large': 10, 'elm/large': 10, 'fir/large': 5 },
  unlisted: { 'oak/large': 10, elm: 10 },
  budget: THREE,
  rejects: THREE,
  breaks: THREE,
};

const turnsLab = await startTurnsLab(ROTATIONS);
const { lab } = turnsLab;
afterAll(() => turnsLab[Symbol.asyncDispose]());
afterEach(() => lab.reset());

const threeSpecsOn = (rotation: string) => ['a', 'b', 'c'].map((name) => specOn(rotation, { name }));

test.each([
  ['the third of three members', 'third', 'fir/large'],
  ['one of two models of a provider', 'models', 'ash/small'],
  ['a member of an inner rotation', 'outer', 'fir/large'],
])('the gate is red, and names provider and model, if %s is wrong', async (_, rotation, member) => {
  const { document, share } = await expectGateToAgree(turnsLab, rotation, [wrongReply(member)], { specs: [specOn(rotation)] });
  expect(share).toBeGreaterThan(1 / 5);
  expect(document.findings).toMatchObject([
    {
      id: 'spec-fails-on-component',
      culprits: [{ factor: 'provider', level: member.split('/')[0] }],
      evidence: { facts: expect.arrayContaining([expect.stringContaining(`fails with ${member}, and passes with`)]) },
    },
  ]);
});

test('an entry of routes that expects a text holds for each member too', async () => {
  const routes = [{ id: 'hours', model: 'rotation/entry', identities: ['ops'], expect: { prompt: QUESTION, content: 'at seven' } }];
  const { document } = await expectGateToAgree(turnsLab, 'entry', [wrongReply('fir/large')], { routes });
  expect(document.findings.map(({ title }) => title)).toEqual(['Route hours misses its content with fir/large']);
});

test('a wrong spare gets no chat, and the report says nothing about members', async () => {
  const { document, share, memberChats } = await expectGateToAgree(turnsLab, 'spare', [wrongReply('fir/large')], {
    specs: [specOn('spare')],
  });
  expect({ share, findings: document.findings, remarks: document.remarks }).toEqual({ share: 0, findings: [], remarks: undefined });
  expect(memberChats.map(({ question }) => question.factors.provider).toSorted()).toEqual(['elm', 'elm', 'elm', 'oak', 'oak', 'oak']);
});

test('a member without listed models gets a remark', async () => {
  const { document } = await runGate(turnsLab, [], { specs: [specOn('unlisted')] });
  expect(document).toMatchObject({ exitCode: 0, remarks: [expect.stringMatching(/take turns: the rotation lists no models for elm$/)] });
});

test('a budget that ends before the chats of members gives exit code 2', async () => {
  const specs = [specOn('budget')];
  const { view } = await runGate(turnsLab, [], { specs });
  const { requests = 0, completions = 0 } = view.record.ended?.spent ?? {};
  const forMembers = view.record.observations.flatMap(({ question }) => (question.kind === 'http' && question.testsMember ? question : []));
  const otherReads = requests - completions - forMembers.filter(({ chat }) => chat === undefined).length;
  // Each member is reset once, and once more unless the balancer picks the node on which that has happened.
  const chats = { controls: 3 * 3, ofSpec: 3 + 1, resets: 3 * 2 };
  const mostChats = sum(Object.values(chats));
  for (const budget of [{ requests: otherReads + mostChats }, { completions: mostChats }]) {
    await lab.reset();
    const { document } = await runGate(turnsLab, [], { specs, budget });
    expect(document).toMatchObject({ exitCode: 2, findings: [] });
    expect(headlineOf(document)?.text).toContain('budget');
  }
});

test('a member that rejects three specs gets a warning, and its count is reset each time', async () => {
  const { document, memberChats } = await runGate(turnsLab, [providerError('fir/large', 400)], { specs: threeSpecsOn('rejects') });
  expect(document).toMatchObject({ exitCode: 0, findings: [{ id: 'provider-rejects-calls', severity: 'warning' }] });
  expect(document.findings[0]?.evidence.facts).toEqual(Array(3).fill(expect.stringMatching(/^fir\/large.*400.*not supported/)));
  expect(document.remarks).toEqual([expect.stringContaining('fir/large had rejected a direct chat')]);
  // With a count of 2, one more rejection would start a cooldown.
  const node = lab.node(memberChats.find(({ question }) => question.factors.provider === 'fir')?.question.factors.node ?? '');
  await chatAs(lab, node.url, 'ops', 'fir/large', QUESTION);
  expect((await chatAs(lab, node.url, 'ops', 'fir/large')).status).toBe(200);
});

test('a member that twice returns 500 fails the spec, and a reset follows each error', async () => {
  const specs = [specOn('breaks', { on: ['aisbf-1'], as: ['ops', 'admin'] })];
  const { document, view } = await runGate(turnsLab, [providerError('fir/large', 500)], { specs });
  const sent = view.record.observations.filter(
    ({ question, outcome }) => question.factors.provider === 'fir' && question.factors.node === 'aisbf-1' && outcome.kind !== 'withheld',
  );
  const statuses = sent.map(({ outcome }) => outcome.kind === 'answered' && outcome.answer.kind === 'http' && outcome.answer.status);
  // Each of the two identities has two tries.
  expect(statuses.slice(statuses.indexOf(500))).toEqual(Array(4).fill([500, 200]).flat());
  expect(document).toMatchObject({ exitCode: 1, findings: [{ culprits: [{ factor: 'provider', level: 'fir' }] }] });
  expect((await chatAs(lab, lab.node('aisbf-2').url, 'ops', 'fir/large')).status).toBe(200);
});

test('a retired model behind an inner rotation does not take the other model of its provider down', async () => {
  const retired = { when: { model: 'ash/large' }, status: 404, text: 'This model is retired.' };
  const { document, share } = await expectGateToAgree(turnsLab, 'around', [retired], { specs: [specOn('around')] });
  expect(share).toBe(0);
  expect(document.remarks?.join()).toContain('ash/large had failed, and a further chat could start a cooldown');
});

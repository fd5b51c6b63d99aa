import { describe, expect, test } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { chatAnswer, contextWithSpec, type Script, type SimulatedCommand, simulate } from '../../../testing/specs/simulate.js';
import { httpResponseOf } from '../../contracts/http-response.js';
import { caseId } from '../../model/case-id.js';
import type { CommandWait } from '../../model/command-probe.js';
import type { Spec } from '../../model/spec.js';
import { admitRequest } from '../../runner/relay/admit-request.js';
import { testCasesOf } from '../targets.js';

const KEYS = 'request: GET /';
const base = contextWithSpec(KEYS);
const [FIRST = '', SECOND = ''] = base.cluster.nodes.map(({ id }) => id);
const COMMAND: Spec = {
  ...{ name: 'your tests (pytest)', file: 'command', at: { line: 1, column: 1, text: '' }, identities: ['ops'], on: 'all' },
  ...{ steps: [], cleanup: [], tags: [], severity: 'error', isCommand: true },
};

const PROMPT = { ms: 10, targetMs: 10, hasGivenUp: false };
const DELAYED = { ms: 25_000, targetMs: 10, hasGivenUp: false };

/** A suite, by default of one chat. Each function gets the label of the run, such as `on aisbf-1, run 2 without our delays`. */
interface Suite {
  readonly model?: string;
  readonly fields?: object;
  readonly prompt?: (label: string) => string;
  readonly chats?: (label: string) => number;
  readonly wait?: (label: string, nth: number) => CommandWait;
  readonly passes?: (body: string, label: string) => boolean;
  readonly refusals?: readonly string[];
}

/** Returns the result on the first node, and the labels of all runs of the command. */
function run(suite: Suite, script?: Script, limits = base.cluster.limits) {
  const { model = 'rotation/ranked', fields, prompt = () => 'Which bird?', wait = () => PROMPT, refusals = [] } = suite;
  const { passes = (body) => body.includes('"ok"'), chats = () => 1 } = suite;
  const sentIn = new Map<string, number>();
  const labels: string[] = [];
  const command: SimulatedCommand = ({ label, reply }, seen) => {
    if (reply === undefined) labels.push(label);
    const count = sentIn.get(label) ?? 0;
    if (count < chats(label)) {
      sentIn.set(label, count + 1);
      const body = JSON.stringify({ model, messages: [{ role: 'user', content: prompt(label) + '?'.repeat(count) }], ...fields });
      const admission = admitRequest({ method: 'POST', url: '/api/v1/chat/completions', headers: {}, body }, COMMAND, base.cluster);
      if (admission.kind !== 'relayed') throw new Error('The chat was not relayed.');
      return { kind: 'answered', answer: { kind: 'command', did: 'request', spec: admission.spec } };
    }
    const sent = reply && 'key' in reply ? seen.get(reply.key) : undefined;
    const code = passes((sent && httpResponseOf(sent)?.body) ?? '', label) ? 0 : 1;
    const notes = { refusals, unserved: [], removedVariables: [] };
    return {
      kind: 'answered',
      answer: { kind: 'command', did: 'exit', code, waits: Array.from({ length: count }, (_, nth) => wait(label, nth)), ...notes },
    };
  };
  const plannedSpecTests = new Set(testCasesOf(base, COMMAND).map(caseId));
  const { result, steps } = simulate(KEYS, script, { cluster: { specs: [COMMAND], limits }, plannedSpecTests }, command);
  return { ...result, labels, steps };
}

const isFurtherRun = (label: string): boolean => label.includes('without our delays');
const cutOff = answered(200, { id: 'chat-1', choices: [{ message: { role: 'assistant', content: 'o' }, finish_reason: 'length' }] });
const isOfCommand = ({ step }: Parameters<Script>[0]): boolean => step !== undefined;
const onMember =
  (name: string, text: (count: number) => string): Script =>
  (request, _target, count) =>
    isOfCommand(request) && JSON.stringify(request.body).includes(name) ? chatAnswer(text(count)) : undefined;

test('a chat goes to the first choice directly before it goes through its route', () => {
  const { status, steps } = run({});
  expect(status).toBe('pass');
  expect(steps.slice(-2).map(({ body }) => body)).toMatchObject([{ model: 'alpha/alpha-model' }, { model: 'rotation/ranked' }]);
});

test("a chat does not get the cluster file's limit on replies", () => {
  const { steps } = run({}, undefined, { ...base.cluster.limits, maxAnswerTokens: 16 });
  expect(steps.at(-1)?.body).not.toHaveProperty('max_tokens');
});

test('a refusal leaves the test without a result, whatever the exit code', () => {
  for (const passes of [() => true, () => false])
    expect(run({ refusals: ['it writes'], passes })).toMatchObject({ status: 'not-evaluated', reason: 'not sent: it writes' });
});

test('a failed rehearsal fails the test although the command hides it', () => {
  const script: Script = (request) => (isOfCommand(request) ? answered(500, { detail: 'Error code: 500 - overloaded' }) : undefined);
  const { status, steps } = run({ passes: () => true }, script);
  expect(status).toBe('fail');
  expect(JSON.stringify(steps.map(({ body }) => body))).not.toContain('rotation/ranked');
});

describe('our own delays', () => {
  const timed = {
    wait: (label: string) => (isFurtherRun(label) ? PROMPT : DELAYED),
    passes: (_: string, label: string) => isFurtherRun(label),
  };

  test('a time limit that fails only by them passes in a further run, which costs no chat', () => {
    const { status, steps, labels } = run(timed);
    expect([status, steps.length, labels.length]).toEqual(['pass', run({}).steps.length, 2]);
  });

  test.for([
    ['a whole reply', {}, undefined],
    ['a reply that ends at the limit of its own request', { max_tokens: 1 }, cutOff],
    ['an error that its request may provoke', {}, answered(422, { detail: 'no such field' })],
  ] as const)('with new prompts in each run, a failure after %s has no result', ([, fields, outcome]) => {
    const suite = { model: 'alpha/m', fields, prompt: (label: string) => label, wait: () => DELAYED, passes: () => false };
    expect(run(suite, (request) => (isOfCommand(request) ? outcome : undefined)).data).toMatchObject({ because: 'own-delay' });
  });

  test('a pass with new prompts undoes only the time-out of a client', () => {
    const suite = { ...timed, prompt: (label: string) => label };
    expect(run(suite).data).toMatchObject({ because: 'own-delay' });
    const wait = (label: string) => (isFurtherRun(label) ? PROMPT : { ...DELAYED, hasGivenUp: true });
    expect(run({ ...suite, wait }).status).toBe('pass');
  });

  test('a suite that stops at its first time-out runs again as long as it gets further', () => {
    const nthOf = (label: string): number => Number(/run (\d+)/.exec(label)?.[1] ?? 1);
    const suite = { wait: () => ({ ...DELAYED, hasGivenUp: true }), passes: (_: string, label: string) => nthOf(label) === 5 };
    expect(run({ ...suite, chats: nthOf }).status).toBe('pass');
    expect(run(suite).data).toMatchObject({ because: 'own-delay' });
  });

  test('a response is not late if they have used up the time of the whole test', () => {
    const isOnFirst = (label: string): boolean => label.startsWith(`on ${FIRST}`);
    const wait = (label: string, nth: number) => (nth === 0 || !isOnFirst(label) ? DELAYED : { ms: 100, targetMs: 900, hasGivenUp: true });
    const suite = { chats: () => 2, prompt: (label: string) => label, wait, passes: (_: string, label: string) => !isOnFirst(label) };
    expect(run(suite).data).toMatchObject({ because: 'own-delay' });
  });

  test('they do not excuse a reply that is cut off on one node', () => {
    const script: Script = (request, target) => (isOfCommand(request) && target === FIRST ? cutOff : undefined);
    expect(run({ prompt: (label) => label, wait: () => DELAYED }, script)).toMatchObject({ status: 'fail' });
  });

  test('a target that is too slow by itself fails beside a quick one', () => {
    const isSlow = (label: string): boolean => label.startsWith(`on ${FIRST}`);
    const wait = (label: string) => (isSlow(label) ? { ms: 1000, targetMs: 3000, hasGivenUp: true } : PROMPT);
    expect(run({ wait, passes: (_, label) => !isSlow(label) })).toMatchObject({ code: 'too-slow', data: { ms: 3000, max: 1000 } });
  });
});

describe('the deciding request', () => {
  test('is quoted, with what a control got', () => {
    const { reason } = run({}, (request, target) => (isOfCommand(request) && target === FIRST ? cutOff : undefined));
    expect(reason).toBe(
      'exit code 1 after request 1 of 1 (POST /api/v1/chat/completions, rotation/ranked, "Which bird?"): expected a whole reply without a tool call, got a cut-off reply',
    );
  });

  test('is not one whose response the command has passed with elsewhere', () => {
    const passes = (_: string, label: string): boolean => label.startsWith(`on ${SECOND}`);
    expect(run({ passes }, (request) => (isOfCommand(request) ? cutOff : undefined)).data).toMatchObject({ hasValidResponses: true });
  });

  test('is missing if all responses were valid, and then no provider is named', () => {
    const { reason, factors } = run({ passes: () => false });
    expect({ reason, factors }).toEqual({ reason: 'exit code 1 after 1 request, although all responses were valid', factors: undefined });
  });
});

describe('members that take turns', () => {
  const model = 'rotation/even';

  test('each gets one more run, with the replies of its rehearsal', () => {
    const { data, labels } = run({ model });
    expect(data).toMatchObject({ rightMembers: ['alpha/alpha-model', 'beta/beta-model'] });
    expect(labels.filter((label) => label.includes(' with '))).toHaveLength(2);
  });

  test('one that fails twice beside one that passes is wrong', () => {
    const script = onMember('beta/beta-model', () => 'no idea');
    expect(run({ model }, script)).toMatchObject({ status: 'fail', data: { wrongMembers: ['beta/beta-model'] } });
  });

  test('one that passes its repeat is right', () => {
    const script: Script = (request, ...rest) =>
      onMember('beta/beta-model', () => (request.step?.source?.spec.name.includes('repeat') ? 'ok' : 'no'))(request, ...rest);
    expect(run({ model }, script)).toMatchObject({ status: 'pass', labels: expect.arrayContaining([expect.stringMatching(/repeat$/)]) });
  });

  test('none is wrong if all fail directly', () => {
    const script = onMember('-model', () => 'no idea');
    expect(run({ model }, script)).toMatchObject({ status: 'pass', data: { whyUntested: 'all-fail-directly' } });
  });
});

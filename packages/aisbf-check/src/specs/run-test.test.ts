import { describe, expect, it } from 'vitest';
import { baseCluster } from '../../testing/checks/context.js';
import { answered, unanswered } from '../../testing/checks/outcomes.js';
import { chatAnswer, type Script, type Settings, SKIPPED_FOR_COOLDOWN, simulate } from '../../testing/specs/simulate.js';
import type { ErrorClass, Outcome } from '../model/observation.js';

const CHAT = 'as: ops, chat: { model: alpha/m, prompt: hi }';
const [OK, WRONG, ERROR] = [chatAnswer('ok'), chatAnswer('wrong'), answered(500, { detail: 'Error code: 500 - down' })];
const CALLS = ['book', 'pay'].map((name) => ({ id: name, type: 'function', function: { name, arguments: '{}' } }));
const CALLING = chatAnswer('', { choices: [{ message: { role: 'assistant', tool_calls: CALLS }, finish_reason: 'tool_calls' }] });
const lost = (errorClass: ErrorClass): Outcome => ({ kind: 'unanswered', class: errorClass, message: errorClass });
const inTurn =
  (...outcomes: Outcome[]): Script =>
  ({ step }, _, count) =>
    step && (outcomes[count] ?? outcomes.at(-1));
const withNodes = (count: number): Settings => ({
  cluster: { nodes: Array.from({ length: count }, (_, index) => ({ id: `n${index + 1}`, url: `https://n${index + 1}` })) },
});

function summaryOf({ result: { status, reason, data } }: ReturnType<typeof simulate>): string {
  return status === 'pass' && data['warnings'] ? `warn: ${JSON.stringify(data['warnings'])}` : `${status}: ${reason}`;
}

it.each<[string, string[], Outcome?]>([
  ['request: GET /x, expect: { headers: { etag: a }, json: { a: 1 } }, capture: { b: b }', ['capture.b', 'headers.etag', 'json.a']],
  ['request: GET /x, expect: { schema: models }', ['schema']],
  ['request: GET /x, expect: { json: { a: 1 }, sameOnAllNodes: b }', ['json.a', 'sameOnAllNodes.b']],
  ['request: GET /x, within: 100ms, expect: { json: { a: 1 }, sameOnAllNodes: b }', ['json.a']],
  [`${CHAT}, expect: { json: { a: 1 }, sameOnAllNodes: b }`, ['json.a']],
  [`${CHAT}, expect: { toolCall: false }`, ['toolCall'], CALLING],
  [`${CHAT}, expect: { toolCall: { not: pay } }`, ['toolCall.not.pay'], CALLING],
  [`${CHAT}, expect: { toolCall: { exactly: [book] } }`, ['toolCall.exactly'], CALLING],
  [`${CHAT}, expect: { toolCall: [book, cancel] }`, ['toolCall (2)'], CALLING],
  [`${CHAT}, expect: { refused: true, maxLatencyMs: 50 }`, ['refused']],
  ['request: GET /x', ['status'], ERROR],
  ['request: GET /x', ['response'], lost('reset')],
  ['steps: [{ request: GET /x }, { request: GET /y }], cleanup: [{ request: GET /z }]', ['cleanup 1 status', 'step 1 status'], ERROR],
])('a waiver names the failures of %s as %j', (keys, names, outcome = OK) => {
  const unmet = simulate(keys, inTurn(outcome)).result.data['unmetExpectations'];
  expect(unmet).toHaveLength(names.length);
  expect(unmet).toEqual(expect.arrayContaining(names.map((expectation) => expect.objectContaining({ expectation }))));
});

it('a late response is marked as late, and a wrong one is reported before it', () => {
  const { result } = simulate('request: GET /x, expect: { maxLatencyMs: 5 }');
  expect([result.code, result.data['unmetExpectations']]).toEqual(['too-slow', [{ expectation: 'maxLatencyMs', isLate: true }]]);
  expect(simulate('request: GET /x, expect: { maxLatencyMs: 5 }, capture: { a: a }').result.code).toBe('unmet-expectation');
});

it.each<[RegExp, Outcome, string[]?]>([
  [/^pass/, OK],
  [/^fail.*500/, ERROR, ['alpha']],
  [/^fail.*401/, answered(401, {})],
  [/^fail: expected a chat reply/, chatAnswer('')],
  [/got none \(/, lost('reset')],
  [/got none in time \(timeoutMs of the spec: 70\)/, lost('headers-timeout'), ['alpha']],
  [/^unknown: the fake node does not implement/, answered(404, {}, { headers: { 'x-fake-aisbf': 'not-implemented' } })],
])('a chat that ends as %s names its provider only if the node may blame it', (summary, outcome, providers = undefined) => {
  const run = simulate(`${CHAT}, timeoutMs: 70`, inTurn(outcome));
  expect(summaryOf(run)).toMatch(summary);
  expect(run.result.data['failedProviders']).toEqual(providers);
});

it.each([
  [
    ', timeoutMs: 70',
    { tokens: 9, wasStreaming: true },
    /the stream to end, .* running .*\(timeoutMs of the spec: 70\), after about 9 tokens; .*max_tokens/,
  ],
  [', timeoutMs: 70', { tokens: 9 }, /a whole response, got one that stalled after about 9 tokens \(timeoutMs of the spec: 70\)$/],
] as const)('a chat with "%s" that ends with %j says how far it got', (keys, partial, reason) => {
  const { result } = simulate(`${CHAT}${keys}`, inTurn({ kind: 'unanswered', class: 'body-timeout', message: '', partial }));
  expect(result.reason).toMatch(reason);
});

it.each<[ErrorClass, string]>([
  ['connect-timeout', 'got none ('],
  ['headers-timeout', 'limits.headersTimeoutMs: 1000)'],
  ['body-timeout', 'limits.bodyTimeoutMs: 1500)'],
])('a %s is reported with "%s"', (errorClass, text) => {
  const limits = { ...baseCluster.limits, headersTimeoutMs: 1000, bodyTimeoutMs: 1500, requestTimeoutMs: 2000 };
  const { result } = simulate('request: GET /x', inTurn(lost(errorClass)), { cluster: { limits } });
  expect(result.reason).toContain(text);
  expect(result.data).not.toHaveProperty('failedProviders');
});

it.each([
  [{}, 'unknown'],
  [{ spec: 'other' }, 'fail'],
  [{ line: 9 }, 'fail'],
  [{ column: 1 }, 'fail'],
])('a lab excuses only the expectation that it could not script: with %j, the result is %s', (change, status) => {
  const keys = `${CHAT}, expect: { content: other }`;
  const place = { spec: 's', line: 1, column: Number(simulate(keys).result.data['column']) };
  const unscripted = [
    { ...place, ...change },
    { ...place, line: 7 },
  ];
  expect(simulate(keys, undefined, { cluster: { unscripted } }).result.status).toBe(status);
});

it.each<[string, number, RegExp, Outcome[]]>([
  ['within: 1s', 3, /^pass/, [WRONG, WRONG, OK]],
  ['within: 1s', 10, /still after 1 s/, [WRONG]],
  ['within: 1s', 2, /^fail.*"wrong"$/, [WRONG, SKIPPED_FOR_COOLDOWN]],
  ['within: 1s', 1, /^not-evaluated/, [SKIPPED_FOR_COOLDOWN]],
  ['passes: 2 of 3', 2, /^fail.*"wrong"$/, [WRONG, SKIPPED_FOR_COOLDOWN]],
  ['passes: 2 of 3', 2, /^not-evaluated/, [OK, SKIPPED_FOR_COOLDOWN]],
  ['passes: 2 of 3', 3, /1 of 3 attempts passed, and 2 of 3 must/, [OK, WRONG]],
])('a chat with %s ends after %i requests as %s', (keys, count, summary, outcomes) => {
  const run = simulate(`${CHAT}, ${keys}, expect: { content: ok }`, inTurn(...outcomes));
  expect(summaryOf(run)).toMatch(summary);
  expect(run.steps.map(({ step }) => step?.isFollowUp === true)).toEqual([false, ...Array(count - 1).fill(keys.startsWith('within'))]);
});

it('a flaky test keeps what its failed attempts did not meet', () => {
  const { result } = simulate(`${CHAT}, passes: 1 of 2, expect: { content: ok }`, inTurn(WRONG, OK));
  expect(result).toMatchObject({ status: 'pass', flaky: true, data: { unmetExpectations: [{ expectation: 'content' }] } });
});

describe('a spec with several steps', () => {
  const ON_OTHERS = 'steps: [{ request: GET /x }, { request: GET /y, on: others, within: 100ms }]';

  it.each([
    [62, /^pass/],
    [63, /^unknown.*only after 610 ms/],
  ])('trusts a pass only if it was sent at most 500 ms late: on %i nodes it ends as %s', (count, summary) => {
    expect(summaryOf(simulate(ON_OTHERS, undefined, withNodes(count)))).toMatch(summary);
  });

  it('reports its total time, and the time of each polled node with the fastest first', () => {
    const keys = 'steps: [{ request: GET /x }, { request: GET /y, on: others, within: 5s }]';
    const { result, steps } = simulate(keys, inTurn(OK, ERROR, OK));
    const waitedMs = 30 + (steps[3]?.pauseMs ?? 0);
    expect(JSON.stringify(result.data['convergedAfterMs'])).toBe(`{"n3":20,"n2":${waitedMs}}`);
    expect(result.data['latencyMs']).toBe(10 + waitedMs);
  });

  it('does not apply if a step has no node', () => {
    expect(summaryOf(simulate(ON_OTHERS, undefined, withNodes(1)))).toBe('not-applicable: the step at line 1 has no node to run on');
  });

  it('stops at a step that fails on some nodes, and names them', () => {
    const keys = 'steps: [{ request: GET /x }, { request: GET /y, on: [n1, n2, n3] }, { request: GET /z }]';
    const { result, steps } = simulate(keys, inTurn(OK, ERROR, ERROR, OK));
    expect(result).toMatchObject({ reason: expect.stringMatching(/^on n1, n2: /), data: { failedOn: ['n1', 'n2'], passedOn: ['n3'] } });
    expect(steps).toHaveLength(4);
  });

  it('captures from its own node, and skips a cleanup that lacks a value', () => {
    const keys = `on: [n2], steps: [{ request: GET /x }, { request: GET /y, on: [n1, n2], capture: { a: a, b: b } }],
      cleanup: [{ request: "GET /{{a}}/{{b}}" }, { request: "GET /{{a}}" }]`;
    expect(simulate(keys, (_, a) => answered(200, { a })).steps.map(({ path }) => path)).toEqual(['/x', '/y', '/y', '/n2']);
  });

  it.each([
    ['alpha/m', { provider: 'alpha' }],
    ['rotation:even', { candidates: ['alpha', 'beta'] }],
  ])('names the providers of its chat with %s', (model, factors) => {
    const { result } = simulate(`as: ops, steps: [{ request: GET /x }, { chat: { model: "${model}", prompt: hi } }]`);
    expect(result.factors).toEqual(factors);
  });

  it.each([
    [CHAT, 2],
    ['request: GET /x', 1],
  ])('and %s has %i values of unique in 2 runs with one seed', (step, count) => {
    const pathWith = (salt: string) => simulate(`steps: [{ request: "GET /{{unique}}" }, { ${step} }]`, undefined, { salt }).steps[0]?.path;
    expect(new Set(['a', 'b'].map(pathWith)).size).toBe(count);
  });
});

const SAME = 'request: GET /x, expect: { sameOnAllNodes: v }';

it.each<[unknown[], RegExp, string?]>([
  [[1, 1, 2], /^pass/],
  [[1, 1, 'down'], /^pass/],
  [[1, 'down', 'down'], /^unknown: no other node/],
  [[1], /^warn.*only one node/],
  [[1, 2], /same on all nodes, got 1 on n1; 2 on n2$/],
  [[1, 2, 2, 2], /same as on n2, n3, n4, got/],
  [[1, 2, 2, 2, 2], /same as on n2, n3, n4 and 1 more, got/],
  [[[], [], [1]], /^pass/],
  [[null, null], /^fail: expected a value of v/],
  [[[], []], /^pass/, 'request: GET /x, expect: { sameOnAllNodes: v, schema: { type: object } }'],
  [[1, 2, 2], /same as on n2, n3/, 'request: GET /x, expect: { sameOnAllNodes: v, json: { v: 1 } }'],
  [[1, 1, 1], /^warn.*leaves at most one node/, `on: [n1, balancer], ${SAME}`],
  [[1, 1, 2, 2, 2], /^pass/, `on: [n1, n2], ${SAME}`],
  [[1, 1], /^pass/, `steps: [{ request: GET /x }, { on: others, ${SAME} }]`],
  [[1, 1], /^warn.*leaves at most one node/, `steps: [{ request: GET /x }, { on: [n2], ${SAME} }]`],
])('with the values %j on the nodes, sameOnAllNodes ends as %s on the first', (values, summary, keys = SAME) => {
  const script: Script = (_, node) => {
    const v = values[Number(node.slice(1)) - 1];
    return v === 'down' ? ERROR : answered(200, { v });
  };
  expect(summaryOf(simulate(keys, script, withNodes(values.length)))).toMatch(summary);
});

it.each([
  [9998, true],
  [9999, false],
])('two values of %i characters are kept for a diff: %s', (length, isKept) => {
  const { result } = simulate(SAME, (_, node) => answered(200, { v: (node === 'n1' ? 'a' : 'b').repeat(length) }));
  expect('expectedJson' in result.data).toBe(isKept);
});

describe('an expected rejection', () => {
  const routes = ['alpha/large', 'beta/small', 'rotation:private'].map((model) => ({
    id: model,
    model,
    identities: ['ops'],
    expect: { status: 200 },
  }));
  const rejected = (model: string, identity = 'ops') =>
    `as: ${identity}, chat: { model: "${model}", prompt: hi }, expect: { status: [4xx, 500, 200] }`;

  it.each<[string, number, RegExp]>([
    [rejected('rotation:even'), 403, /^pass/],
    [rejected('autoselect:auto'), 403, /^pass/],
    [rejected('rotation:private'), 403, /^pass/],
    [rejected('beta/small'), 403, /^pass/],
    [rejected('alpha/smal'), 403, /^pass/],
    [rejected('alpha/larg'), 403, /^warn.*has this model.*large/],
    [rejected('rotation:missing'), 400, /^fail.*no rotation missing on any node.*write status: 400/],
    [rejected('rotation:missing', 'root1'), 404, /^fail.*no rotation missing/],
    [rejected('rotation:missing', 'alice'), 404, /^warn.*nothing shows.*write status: 404/],
    [rejected('rotation:rankd', 'alice'), 404, /^fail.*did you mean.*ranked/],
    [rejected('user-rotation:even', 'root1'), 404, /^warn.*nothing shows/],
    [rejected('rotation:missing'), 403, /^warn.*its owner calls it"/],
    [rejected('rotation:missing'), 500, /^pass/],
    [rejected('rotation:{{unique}}'), 403, /^pass/],
    [
      'as: ops, request: POST /api/v1/chat/completions, json: { model: missing/m }, expect: { status: 4xx }',
      400,
      /^fail.*no provider missing/,
    ],
  ])('of %s with status %i ends as %s', (keys, status, summary) => {
    expect(summaryOf(simulate(keys, inTurn(answered(status, { detail: 'No' })), { cluster: { routes } }))).toMatch(summary);
  });

  it.each([
    [[], ['n2'], /^pass/],
    [['n2'], ['n2', 'n1'], /^pass/],
    [['n1', 'n2', 'n3'], ['n2', 'n1', 'n3'], /^warn.*no node says/],
  ])('is looked up until a node lists the route: if %j give no listing, %j are asked', (silent: string[], asked, summary) => {
    const run = simulate(`on: [n2], ${rejected('alpha/m')}`, ({ step }, node) => {
      if (step) return answered(403, { detail: 'No' });
      return silent.includes(node) ? unanswered('reset') : undefined;
    });
    expect(run.sent.filter(({ path }) => path === '/').map(({ factors }) => factors.node)).toEqual(asked);
    expect(summaryOf(run)).toMatch(summary);
  });
});

it.each<[string, RegExp, Outcome]>([
  ['maxLatencyMs: 50', /^warn.*add toolCall/, CALLING],
  ['maxLatencyMs: 50, toolCall: book', /^fail.*got a call of pay$/, CALLING],
  ['maxTokens: 5, maxLatencyMs: 5', /^fail/, OK],
  ['sameOnAllNodes: "{ a: id, b: nothing }"', /^warn.*agree on nothing/, OK],
  ['sameOnAllNodes: list', /^warn.*nothing to compare/, chatAnswer('ok', { list: [] })],
])('a chat that expects %s ends as %s', (expectations, summary, outcome) => {
  const chat = 'chat: { model: alpha/m, prompt: hi, tools: [{ type: function, function: { name: book } }] }';
  const run = simulate(`as: ops, ${chat}, expect: { ${expectations} }`, inTurn(outcome));
  expect(summaryOf(run)).toMatch(summary);
  expect('warnings' in run.result.data).toBe(run.result.status === 'pass');
});

it('nodes that give an expected error are compared too', () => {
  const run = simulate('request: GET /x, expect: { status: 404, sameOnAllNodes: v }', inTurn(answered(404, { v: 1 })));
  expect(run.result.status).toBe('pass');
});

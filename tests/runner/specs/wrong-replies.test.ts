import { describe, expect, test } from 'vitest';
import { routeMatrix } from '../../../packages/aisbf-check/src/checks/verify/route-matrix/check.js';
import { specs } from '../../../packages/aisbf-check/src/checks/verify/specs/check.js';
import { renderShort } from '../../../packages/aisbf-check/src/report/short.js';
import { renderTerminal } from '../../../packages/aisbf-check/src/report/terminal.js';
import { completion, type Reply, runSpecs, stream } from './scripted-cluster.js';
import { type Answer, type Chat, errorOf, respondWith } from './scripted-providers.js';

const allow = ['spends'] as const;
const NOISE = '!'.repeat(300);

const spec = (name: string, { model = 'east/big', fields = '', expected = 'content: heron' } = {}): string =>
  `- { name: ${name}, as: ops, chat: { model: "${model}", prompt: "bird ${name}"${fields} }, expect: { ${expected} } }\n`;
const twoSpecs = (options?: Parameters<typeof spec>[1]): string => spec('a', options) + spec('b', options);

function reply(content: string, tokens: number, reason = 'stop', message: object = {}, model = 'm'): Reply {
  const choices = [{ message: { role: 'assistant', content, ...message }, finish_reason: reason }];
  return { json: { id: crypto.randomUUID(), model, choices, usage: { completion_tokens: tokens, total_tokens: tokens + 1 } } };
}

const right = (): Reply => reply('heron', 10);
const noise = (): Reply => reply(NOISE, 512, 'length');
const nameIn = ({ prompt }: Chat): string => prompt.slice(0, 'bird a'.length);

/** Every other chat of a spec on a node is wrong. The node n2 begins with a right one. */
function inTurn(wrong: Answer, otherwise: Answer = right): Answer {
  const counts = new Map<string, number>();
  return (chat) => {
    if (chat.isBuiltIn) return undefined;
    const key = `${chat.node} ${chat.model} ${nameIn(chat)}`;
    const nth = (counts.get(key) ?? (chat.node === 'n2' ? 1 : 0)) + 1;
    counts.set(key, nth);
    return nth % 2 === 1 ? wrong(chat) : otherwise(chat);
  };
}

const run = (file: string, answer: Answer, options: Parameters<typeof runSpecs>[2] = {}) =>
  runSpecs(file, respondWith(answer), { allow, ...options });

describe('the same wrong text', () => {
  const streamed = (text: string, reason: string) => (): Reply => stream([{ content: text }], reason);
  const ofEast = inTurn(
    () => reply(NOISE, 512, 'length', {}, 'big'),
    () => reply('heron', 10, 'stop', {}, 'big'),
  );

  test.each([
    ['up to the token limit', twoSpecs(), inTurn(noise)],
    ['that ends by itself', twoSpecs(), inTurn(() => reply('The service is warming up, please wait.', 9))],
    ['that is empty', twoSpecs(), inTurn(() => reply('', 512, 'length'))],
    ['that is filtered', twoSpecs(), inTurn(() => reply('', 1, 'content_filter'))],
    [
      'in streams',
      twoSpecs({ fields: ', stream: true' }).replaceAll('as: ops', 'as: ops, forceStream: true'),
      inTurn(streamed(NOISE, 'length'), streamed('heron', 'stop')),
    ],
    ['at two token limits', twoSpecs(), inTurn((chat) => (nameIn(chat) === 'bird a' ? noise() : reply(NOISE.slice(200), 170, 'length')))],
    ['through a rotation', twoSpecs({ model: 'rotation/alone' }), inTurn(noise)],
    [
      'of one of two members',
      twoSpecs({ model: 'rotation/turns' }),
      (chat: Chat) => (chat.model === 'west/small' ? right() : ofEast(chat)),
    ],
  ])('%s is one finding about the provider', async (_, file, answer) => {
    const { document } = await run(file, answer);
    expect(document.findings).toMatchObject([
      { title: '2 specs fail: provider east repeats one wrong text', firstCheck: expect.stringContaining('each server behind') },
    ]);
  });

  test.each([
    ['the wrong replies differ', twoSpecs(), inTurn((chat) => reply(`I have never heard of ${nameIn(chat)}.`, 9))],
    ['it is a label', twoSpecs(), inTurn(() => reply('Not a bird.', 4))],
    ['it is JSON', twoSpecs(), inTurn(() => reply('{"bird": "none", "sure": true}', 9))],
    ['the model was still thinking', twoSpecs(), inTurn(() => reply('', 512, 'length', { reasoning_content: 'Let me see.' }))],
    ['the right replies are near the limit', twoSpecs(), inTurn(() => reply('Thank you for asking about that', 12, 'length'))],
    ['no reply is right', twoSpecs(), ({ isBuiltIn }: Chat) => (isBuiltIn ? undefined : noise())],
    ['both specs have one prompt', twoSpecs().replace('bird b', 'bird a'), inTurn(noise)],
  ])('names no provider if %s', async (_, file, answer) => {
    const { findings } = await run(file, answer);
    expect(findings.map(({ id }) => id)).toEqual(['spec-fails', 'spec-fails']);
  });

  test('of a single spec names the provider if a built-in chat got it too', async () => {
    const ofSpec = inTurn(noise);
    const { findings } = await run(spec('a'), (chat) => (chat.isBuiltIn && chat.node === 'n1' ? noise() : ofSpec(chat)), {
      checks: [specs, routeMatrix],
      clusterKeys: 'routes: [{ id: main, model: east/big, identities: [ops] }]',
    });
    expect(findings).toMatchObject([{ title: 'Spec "a" fails: provider east repeats one wrong text' }]);
  });

  test.each([[['n2']], [['n2', 'n3']]])('that only %s return names the nodes', async (nodes) => {
    const { findings } = await run(twoSpecs() + spec('c'), ({ node, isBuiltIn }) => {
      if (isBuiltIn) return undefined;
      return nodes.includes(node) ? noise() : right();
    });
    expect(findings).toMatchObject([{ suspects: nodes }]);
  });

  const waiver = (name: string): string => `{ finding: spec-fails, culprits: [${name}], reason: known, expires: 2999-01-01 }`;

  test.each([
    [['a', 'b'], 0],
    [['a'], 1],
  ])('with waivers of the specs %s gives the exit code %i', async (names, exitCode) => {
    const result = await run(twoSpecs(), inTurn(noise), { clusterKeys: `waivers: [${names.map(waiver)}]` });
    expect(result).toMatchObject({ exitCode, findings: expect.arrayContaining([expect.objectContaining({ suspects: ['east'] })]) });
  });

  test('is covered by a baseline that has the findings of both specs', async () => {
    const { document } = await run(
      twoSpecs(),
      inTurn((chat) => reply(`I have never heard of ${nameIn(chat)}.`, 9)),
    );
    const result = await run(twoSpecs(), inTurn(noise), { baseline: { name: 'earlier', findings: document.findings } });
    expect(result).toMatchObject({ exitCode: 0, findings: [{ suspects: ['east'] }] });
  });
});

describe('a clue and its control', () => {
  test.each([
    [10, 'with an overlong reply', /^Send the request several times to the endpoint of east/],
    [400, 'with a cut-off reply', /^Look for max_tokens/],
  ])('beside a right reply of %i tokens, a spec fails %s', async (tokens, seen, firstCheck) => {
    const { document } = await run(
      spec('a'),
      inTurn(noise, () => reply('heron', tokens)),
    );
    expect(document.findings).toMatchObject([{ title: `Spec "a" fails ${seen}`, firstCheck: expect.stringMatching(firstCheck) }]);
    expect(document.findings[0]?.evidence.facts).toContain('answered by east, which also gave a passing reply');
  });

  test.each(['turns', 'turns-of-models'])('a terse member of %s is no control for one that thinks', async (rotation) => {
    const thinks = (): Reply => reply('', 512, 'length');
    const ofRoute = inTurn(thinks);
    const answer: Answer = (chat) => {
      if (chat.model.startsWith('rotation/')) return ofRoute(chat);
      return chat.model === 'east/big' && !chat.isBuiltIn ? thinks() : right();
    };
    const { document } = await run(spec('a', { model: `rotation/${rotation}` }), answer);
    expect(document.findings).toMatchObject([{ firstCheck: expect.stringMatching(/^Look for max_tokens/) }]);
  });

  test.each([
    [9, false],
    [110, true],
  ])('beside a right reply to %i prompt tokens, a shortened prompt is a clue: %s', async (tokens, isClue) => {
    const counted = (content: string, promptTokens: number) => (): Reply =>
      completion({ content }, { usage: { prompt_tokens: promptTokens } });
    const long = spec('a').replace('bird a', `bird a${' word'.repeat(98)}`);
    const { document } = await run(long, inTurn(counted('no', 9), counted('heron', tokens)));
    expect(document.findings[0]?.evidence.facts.join().includes('counts 9 prompt tokens')).toBe(isClue);
  });
});

test.each(['content: heron', 'finishReason: stop', 'maxTokens: 100'])(
  'each form of the report shows a reply that misses %s',
  async (expected) => {
    const answer = inTurn((chat) => reply(`${nameIn(chat)} is a zeppelin ${NOISE}`, 512, 'length'));
    const { view, document } = await run(twoSpecs({ expected }), answer);
    const reports = [renderShort(view, document), ...[60, 100].map((width) => renderTerminal(view, document, { color: false, width }))];
    for (const report of reports) expect(report.replaceAll(/\s+/g, ' ')).toContain('bird a is a zeppelin');
  },
);

describe('an error that names a field', () => {
  const withFields = (fields: string, message = '', model = 'east/big'): string =>
    `- { name: a, as: ops, chat: { model: ${model}, messages: [{ role: user, content: bird }, { role: assistant, content: hm${message} }]${fields} } }`;
  const rejects =
    (words: string, status = 400): Answer =>
    ({ model, isBuiltIn }) =>
      model === 'east/big' && !isBuiltIn ? errorOf(status, words) : undefined;
  const droppedIn = ({ document }: Awaited<ReturnType<typeof run>>) =>
    document.findings.flatMap(({ firstCheck }) => /^Nodes drop (\S+) before/.exec(firstCheck)?.[1] ?? []);

  test.each([
    ['reasoning_content', '', ', reasoning_content: x', 'thinking is enabled but reasoning_content is missing at index 1'],
    ['reasoning_details', '', ', reasoning_details: [x]', 'Pass reasoningDetails back unchanged'],
    ['reasoning', '', ', reasoning: x', 'messages[1].reasoning: Field required'],
    ['prefix', '', ', prefix: true', "The last message needs the field 'prefix'"],
    ['enable_thinking', ', enable_thinking: false', '', 'parameter.enable_thinking must be set to false for non-streaming calls'],
    ['user', ', user: u1', '', "{'error': {'message': 'Required.', 'param': 'user'}}"],
    ['user', ', user: u1', '', "'user' is a required property"],
    ['user', ', user: u1', '', "[{'loc': ['body', 'user'], 'msg': 'Field required'}]"],
    ['seed', ', seed: 1', '', 'The seed parameter must be set'],
  ])('says that nodes drop %s (%#)', async (field, fields, message, words) => {
    expect(droppedIn(await run(withFields(fields, message), rejects(words)))).toEqual([field]);
  });

  test.each([
    ['the application omitted it', '', '', 'reasoning_content is missing', 400],
    ['the application sent null', ', top_p: null', ', reasoning_content: null', 'reasoning_content and top_p are missing', 400],
    ['nodes pass it on', ', max_tokens: 5', ', name: bot', "max_tokens is too low, and the field 'name' is too short", 400],
    ['it is a word', ', user: u1, stop: [x]', '', 'The last message must be from the user. Please stop.', 400],
    ['it is a role', ', user: u1', '', "Roles must alternate between 'user' and 'assistant'. Role 'user' is required.", 400],
    ['the error has another cause', ', max_completion_tokens: 9', '', 'Rate limit reached. Lower max_completion_tokens.', 429],
  ])('gives no clue if %s', async (_, fields, message, words, status) => {
    const result = await run(withFields(fields, message), rejects(words, status));
    expect(result.exitCode).toBe(1);
    expect(droppedIn(result)).toEqual([]);
  });

  test('says so in the warning about a member', async () => {
    const result = await run(withFields('', ', reasoning_content: x', 'rotation/turns'), rejects('reasoning_content is missing'), {
      allow: ['spends', 'harm'],
    });
    expect(droppedIn(result)).toEqual(['reasoning_content']);
  });

  test('says so if a fallback replied wrongly', async () => {
    const file = withFields('', ', reasoning_content: x', 'rotation/east-first').replace(/ }$/, ', expect: { content: heron } }');
    const { document } = await run(
      file,
      (chat) => rejects('reasoning_content is missing')(chat) ?? completion({ content: 'no' }, { model: 'small' }),
      { disambiguate: true, allow: ['spends', 'harm'] },
    );
    expect(document.findings[0]?.evidence.facts.join()).toContain('the error names reasoning_content, which the request has');
  });
});

describe('wrong replies through only the balancer, on a route whose members report the same model', () => {
  const manySpecs = (count: number): string =>
    Array.from({ length: count }, (_, index) => spec(`s${index}`, { model: 'rotation/turns' })).join('');
  const rightOnNodes: Answer = ({ isBuiltIn }) => (isBuiltIn ? undefined : right());
  const suspectsWith = async (count: number, balancer: Answer) =>
    (await run(manySpecs(count), rightOnNodes, { balancer: respondWith(balancer) })).findings.map(({ suspects }) => suspects);

  test.each([1, 12])('name the balancer once if it spoils each reply to %i specs', async (count) => {
    expect(await suspectsWith(count, (chat) => reply(`Not ${chat.prompt.slice(0, 8)}`, 4))).toEqual([['balancer']]);
  });

  test.each<[string, string, string[][]]>([
    ['one reply names no component', manySpecs(1), [['s0']]],
    ['three specs name the balancer', manySpecs(3), [['balancer']]],
    ['one reply of a member with a spare names the balancer', spec('a', { model: 'rotation/east-first' }), [['balancer']]],
  ])('without repeats, %s', async (_, file, suspects) => {
    const balancer = respondWith(() => reply('Not a bird.', 4));
    const { findings } = await run(file, rightOnNodes, { balancer, disambiguate: false });
    expect(findings.map((finding) => finding.suspects)).toEqual(suspects);
  });
});

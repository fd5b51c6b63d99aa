import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { SPEC_CLUSTER_ENV, SPEC_CLUSTER_TEXT } from '../../../testing/specs/spec-cluster.js';
import { loadCluster } from '../../cluster-file/load.js';
import { fillJson } from '../variables.js';
import { unnamedSpecFiles } from './unnamed-files.js';

const CLUSTER_FILE = fileURLToPath(new URL('../../../testing/specs/aisbf-check.yaml', import.meta.url));

describe('the specs that a cluster file names', async () => {
  const { specs = [] } = await loadCluster(CLUSTER_FILE, SPEC_CLUSTER_ENV);

  it('are loaded in the order of their files, with parameterized specs expanded', () => {
    expect(specs.map(({ name }) => name)).toEqual([
      'the support bot looks up the order',
      'embeddings keep their size',
      "bob cannot read alice's rotations",
      'all nodes list the same models',
      'autoselect:chat-default answers',
      'autoselect:coding-default answers',
      'a rotation saved on one node is listed by all others',
      "the other nodes run this node's version",
    ]);
  });

  it('know where each expectation was written', () => {
    expect(specs[0]?.file).toBe('packages/aisbf-check/testing/specs/one-step.yaml');
    expect(specs[0]?.steps[0]?.expect).toMatchObject([
      { kind: 'toolCall', name: 'get_order', at: { line: 8, column: 15, text: '    toolCall: { name: get_order }' } },
      { kind: 'servedBy', providers: ['alpha', 'beta'] },
      { kind: 'maxLatencyMs', limit: 3000 },
    ]);
  });

  it('have the targets, identities and effects of their steps', () => {
    expect(specs[6]).toMatchObject({
      identities: ['desk'],
      on: 'all',
      steps: [
        { on: 'same', effect: 'mutates', action: { method: 'POST', body: { value: { rotation_id: 'canary-{{unique}}' } } } },
        { on: 'others', effect: 'mutates', expect: [{ kind: 'status', accepted: [200, 500] }] },
        { on: 'others', effect: 'read', as: 'probe', withinMs: 2000, expect: [{ matcher: { contains: 'canary-{{unique}}' } }] },
      ],
      cleanup: [{ effect: 'mutates', action: { method: 'DELETE' } }],
    });
    expect(specs[1]?.steps[0]?.effect).toBe('spends');
    expect(specs[7]?.steps[0]?.captures).toMatchObject([{ name: 'version', from: { kind: 'json', expression: 'version' } }]);
  });
});

/** Writes a project into a temporary folder, and returns the path of its cluster file. */
function project(specsKey: string, files: Readonly<Record<string, string | Buffer>> = {}): string {
  const folder = mkdtempSync(join(tmpdir(), 'aisbf-check-specs-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, content] of Object.entries({ ...files, 'aisbf-check.yaml': SPEC_CLUSTER_TEXT.replace('specs: [.]', specsKey) })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return join(folder, 'aisbf-check.yaml');
}

const load = async (clusterFile: string) => (await loadCluster(clusterFile, SPEC_CLUSTER_ENV)).specs;
const spec = (name: string): string => `- name: ${name}\n  request: GET /\n`;

describe('the key specs', () => {
  const files = {
    'specs/b.yml': spec('b'),
    'specs/a.yaml': spec('a'),
    'specs/team/c.yaml': spec('c'),
    'specs/.#a.yaml': 'the lock file of an editor',
    'specs/order.json': '{ "type": "object" }',
    'other/d.yaml': spec('d'),
    'other/README.md': '# Notes',
    'other/openapi.yaml': 'openapi: 3.1.0\npaths: {}\n',
  };

  it.each([
    ['', undefined],
    ['specs: specs', ['a', 'b', 'c']],
    ['specs: [other/d.yaml, specs/, specs/a.yaml]', ['d', 'a', 'b', 'c']],
    ['specs: ["specs/*.y*ml"]', ['a', 'b']],
    ['specs: ["other/*", "!other/openapi.yaml"]', ['d']],
    [String.raw`specs: ['specs\team', { name: in place, request: GET / }]`, ['c', 'in place']],
  ])('%j loads %j', async (key, names) => {
    const specs = await load(project(key, files));
    expect(specs?.map(({ name }) => name)).toEqual(names);
    expect(specs?.filter(({ file }) => isAbsolute(file)) ?? []).toEqual([]);
  });

  it('reports the mistakes of all files together', async () => {
    const clusterFile = project('specs: [nothing/, specs/, other/, { name: x, reqest: GET / }]', { ...files, 'other/d.yaml': spec('a') });
    const lines = await load(clusterFile).then(String, (error: Error) => error.message.split('\n'));
    expect(lines).toEqual([
      expect.stringMatching(/^Failed to read the specs of .*aisbf-check.yaml: 4 problems\. Please correct them \(.*explain specs /),
      expect.stringMatching(/aisbf-check.yaml:13:9 specs\[0\]: nothing\/ matches no spec file/),
      expect.stringMatching(/aisbf-check.yaml:13:46 specs\[3\].reqest: unknown key \(did you mean request\?\)/),
      expect.stringMatching(/other\/d.yaml:1:9 \[0\].name: the spec at .*specs\/a.yaml:1 has the same name/),
      expect.stringMatching(/other\/openapi.yaml:1:1 not a spec file/),
    ]);
  });

  it('lets doctor mention only unlisted files that look like specs', async () => {
    const workflow = '- name: build\n  steps: [{ run: make }]\n';
    const unnamed = await unnamedSpecFiles(
      project('specs: [specs/a.yaml, "!specs/b.yml"]', { ...files, 'ci.yaml': workflow }),
      process.cwd(),
    );
    expect(unnamed).toEqual([expect.stringMatching(/other\/d.yaml$/), expect.stringMatching(/specs\/team\/c.yaml$/)]);
  });
});

it('a spec file in UTF-16 with CRLF gives the same specs, positions included', async () => {
  const text = `${spec('Größe')}  expect: { status: 200 }\n`;
  const saved = Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le');
  const [[clean] = [], [windows] = []] = await Promise.all(
    [text, saved].map((content) => load(project('specs: a.yaml', { 'a.yaml': content }))),
  );
  expect(windows?.name).toBe('Größe');
  expect(windows?.steps).toEqual(clean?.steps);
});

it('the files that a spec names are read into it, relative to the spec file', async () => {
  const text = `- name: a
  as: shop
  request: POST /api/u/shop/audio/transcriptions
  multipart: { model: alpha/whisper, file: { file: data/hello.wav, contentType: audio/wav } }
  expect: { schema: data/text.json }`;
  const files = {
    'specs/a.yaml': text,
    'specs/data/hello.wav': Buffer.from([0, 255]),
    'specs/data/text.json': '{\n\t"required": ["text"]\n}',
  };
  const [{ steps = [] } = {}] = (await load(project('specs: [specs/]', files))) ?? [];
  const upload = { name: 'file', value: 'AP8=', file: { name: 'hello.wav', contentType: 'audio/wav' } };
  expect(steps).toMatchObject([
    { action: { body: { fields: [{ name: 'model', value: 'alpha/whisper' }, upload] } }, expect: [{ schema: { required: ['text'] } }] },
  ]);
});

describe('a chat from a file', () => {
  const messages = [{ role: 'user', content: `Dear {{name}}, {{{ node }}} {{lbraces}} \${HOME}:\u00a0a\u200bb \ufffd` }];
  const tools = [{ type: 'function', function: { name: 'refund', parameters: { properties: { '{{unique}}': {} } } } }];
  const request = { model: 'rotation:agent', messages, tools, stream: true, top_p: 1 };
  const logged = JSON.stringify({ ...request, max_tokens: null }, null, 2);

  async function sent(chat: string, content: string | Buffer = logged, expectations = '{}') {
    const text = `- { name: a, as: shop, each: { name: [Ada] }, chat: ${chat}, expect: ${expectations} }`;
    const [loaded] = (await load(project('specs: a.yaml', { 'a.yaml': text, 'r.json': content }))) ?? [];
    const action = loaded?.steps[0]?.action;
    expect(loaded?.warnings).toBeUndefined();
    return action?.kind === 'chat' && fillJson({ model: action.model, ...action.fields }, { lbraces: '{{', node: 'n1', unique: 'u' });
  }

  it.each(['utf8', 'utf16le'] as const)('is sent as it was logged, from %s with BOM and CRLF', async (encoding) => {
    const saved = Buffer.from(`\ufeff${logged.replaceAll('\n', '\r\n')}`, encoding);
    expect(await sent('{ file: r.json }', saved, '{ maxFirstTokenMs: 9, toolCall: { not: refund } }')).toEqual(request);
  });

  it('is overridden by the keys beside file', async () => {
    expect(await sent('{ file: r.json, model: a/b, stream: false, prompt: "Hi {{name}}" }')).toEqual({
      ...request,
      model: 'a/b',
      stream: false,
      messages: [{ role: 'user', content: 'Hi Ada' }],
    });
  });

  it('can take only the messages or the tools, from a list or a request', async () => {
    expect(await sent('{ model: a/b, messages: { file: r.json }, tools: { file: r.json } }')).toEqual({ model: 'a/b', messages, tools });
    expect(await sent('{ model: a/b, prompt: Hi, tools: { file: r.json } }', JSON.stringify(tools))).toMatchObject({ tools });
  });

  it('says where the request is, if its list is wanted', async () => {
    await expect(sent('{ model: a/b, messages: { file: r.json } }', `{"body": ${logged}}`)).rejects.toThrow(
      "not a list of messages; save the request that jq '.body' prints",
    );
  });

  it('loses a dropped field that is null beside file', async () => {
    expect(await sent('{ file: r.json, top_p: null }')).toEqual({ model: request.model, messages, tools, stream: true });
  });

  it.each([
    ['', '1:1 the file is empty'],
    [`INFO ${logged}`, '1:1 this is not JSON'],
    ["{'model': 'a/b'}", '1:2 JSON needs straight double quotes'],
    [String.raw`{\"model\": \"a/b\"}`, '1:2 these quotes are escaped'],
    ['{}\n{}', '2:1 more text follows'],
    ['['.repeat(20_000), '1:1 lists and maps are nested deeper'],
    [`{"body": ${logged}}`, "1:1 not a chat request; save the request that jq '.body' prints for this file"],
    [
      `{"level": 30}\n{"body": ${JSON.stringify(request)}}\n`,
      "1:1 not a chat request, but several lines of a log; save the request that jq '[., inputs][1].body' prints",
    ],
    [`curl http://a/api/v1/chat/completions -d '{"body": ${logged}}'`, '1:43 not a chat request; keep only the request that is at .body'],
    [String.raw`{\x22model\x22:1}`, '1:2 nginx has escaped this text'],
    ['{\n// "model": "a/b"\n}', '2:1 JSON has no comments'],
    ['fetch("http://a", {})', '1:1 this is a call of fetch'],
    ['{"log": {"entries": []}}', '1:1 not a chat request; it is a HAR file'],
    ['{"choices": []}', '1:1 not a chat request; it is a response'],
    [
      logged.replace('rotation:agent', 'gpt-4o'),
      '2:12 model names no route; the application must send rotation/ID or PROVIDER/MODEL. Only if',
    ],
    [logged.replace('"role"', '"rol"'), '4:5 messages[0].role is missing'],
    [logged.replace('{', '{"api_key": "sk-1",'), '1:13 api_key may hold a credential'],
    ['{"model": "a/b", "messages": [{"role": "user", "content": {"file": "a.yaml"}}]}', '1:59 messages[0].content cannot be a map'],
  ])('names the position of mistake %#', async (content, message) => {
    await expect(sent('{ file: r.json }', content)).rejects.toThrow(`chat.file: r.json:${message}`);
  });
});

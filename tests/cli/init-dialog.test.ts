import { expect, test } from 'vitest';
import type { InitAnswers } from '../../packages/aisbf-check/src/cli/init/answers.js';
import { clusterText } from '../../packages/aisbf-check/src/cli/init/cluster-text.js';
import { Cancelled, type Dialog } from '../../packages/aisbf-check/src/cli/init/dialog.js';
import { createDiscovery } from '../../packages/aisbf-check/src/cli/init/discovery/discover-cluster.js';
import { draftProblem } from '../../packages/aisbf-check/src/cli/init/draft-cluster.js';
import { runInitDialog } from '../../packages/aisbf-check/src/cli/init/run-dialog.js';
import { parseCluster } from '../../packages/aisbf-check/src/cluster-file/load.js';
import { httpServer } from '../runner/support/servers.js';
import { CLOSED_URL } from '../support/closed-url.js';
import { startForwardProxy } from '../support/forward-proxy.js';
import { startTinyNode, TINY_TOKEN } from './tiny-node.js';

const FILE = 'aisbf-check.yaml';
const USER = { name: 'alice', token: 'tiny-user-token-51c8' };
const ENV = { AISBF_CHECK_TOKEN: TINY_TOKEN, ALICE_TOKEN: USER.token };

/**
 * A dialog with scripted answers, each selected by a part of its prompt. If a prompt rejects an answer, the reason is recorded in `refused`
 * and the next answer is tried. `seen` has the text that a person would see.
 */
interface Script {
  readonly seen: string[];
  readonly refused: string[];
  readonly dialog: Dialog;
}

function scripted(script: readonly (readonly [part: string, ...answers: string[]])[]): Script {
  const seen: string[] = [];
  const refused: string[] = [];
  const left = new Map(script.map(([part, ...answers]) => [part, [...answers]]));
  const next = (message: string): string | undefined => {
    const part = [...left.keys()].find((candidate) => message.includes(candidate));
    return part === undefined ? undefined : left.get(part)?.shift();
  };
  return {
    seen,
    refused,
    dialog: {
      async text({ message, initial, check }) {
        seen.push(message);
        for (;;) {
          const text = next(message) ?? initial ?? '';
          if (text === '^C') throw new Cancelled('cancelled');
          const problem = check(text);
          if (problem === undefined) return text.trim();
          refused.push(problem);
        }
      },
      async choose({ message, options, initial }) {
        seen.push(message);
        const wanted = next(message);
        const chosen =
          options.find(({ value, label }) => (wanted === undefined ? value === initial : label.startsWith(wanted))) ?? options[0];
        if (chosen === undefined) throw new Error('there is nothing to choose');
        return chosen.value;
      },
      async pick({ message, options, initial }) {
        seen.push(`${message}: ${options.map(({ label }) => label).join(' ')}`);
        return initial;
      },
      async confirm(message, initial) {
        seen.push(message);
        const answer = next(message);
        return answer === undefined ? initial : answer === 'yes';
      },
      during: (_what, work) => work(),
      say: (_kind, text) => void seen.push(text),
    },
  };
}

const run = (script: Script, env: Readonly<Record<string, string>> = ENV, kept: (answers: InitAnswers) => void = () => undefined) =>
  runInitDialog(
    {
      dialog: script.dialog,
      discovery: createDiscovery(env, new AbortController().signal, { file: FILE, caFiles: [] }),
      isSet: (name) => (env[name] ?? '') !== '',
      problemOf: (answers) => draftProblem(answers, env, FILE),
    },
    kept,
  );

const ofUsers = (requests: readonly string[]): ReadonlySet<string> => new Set(requests.filter((line) => line.includes('/api/u/')));

test('rejects an invalid answer at its prompt, and writes the discovered routes to the file', async () => {
  await using one = await startTinyNode({ user: USER });
  await using two = await startTinyNode({ user: USER });
  const script = scripted([
    ['Addresses of the nodes', '10.0.0.1:17765', `ftp://a ${two.url}`, `${one.url} ${two.url}`],
    ['load balancer', one.url, ''],
    ['Node ids', 'one', 'left right'],
    ['global token', 'sk-live-771!', 'AISBF_CHECK_TOKEN'],
    ['Name of a user', 'alice'],
    ['token of alice', 'ALICE_TOKEN'],
    ['Chats a minute', '0', '200'],
  ]);
  const answers = await run(script);
  expect(script.refused).toEqual([
    expect.stringMatching(/no scheme/),
    expect.stringMatching(/http or https, not ftp/),
    expect.stringMatching(/address of a node/),
    expect.stringMatching(/enter 2 ids/),
    expect.stringMatching(/not the secret/),
    expect.stringMatching(/whole number above 0/),
  ]);
  expect(answers.nodes.map(({ id }) => id)).toEqual(['left', 'right']);
  expect(script.seen).toContain('$AISBF_CHECK_TOKEN: accepted by 2 of 2 nodes');
  expect(script.seen.at(-2)).toBe('Routes that your apps call: p/m');
  const text = clusterText(answers, 's');
  expect(text).not.toContain(TINY_TOKEN);
  const cluster = parseCluster(text, { file: 'f', env: ENV, readFile: () => '' });
  expect(cluster.routes.map(({ model }) => model)).toEqual(['p/m']);
  expect(cluster.limits.chatsPerMinute).toBe(200);
});

test("reads an app user's routes only after a prompt that explains the effect, and from one node only", async () => {
  await using one = await startTinyNode({ user: USER });
  await using two = await startTinyNode({ user: USER });
  const base: [string, string][] = [
    ['Addresses of the nodes', `${one.url} ${two.url}`],
    ['Name of a user', 'alice'],
    ['token of alice', 'ALICE_TOKEN'],
  ];
  const unread = scripted(base);
  await run(unread);
  expect(unread.seen.some((line) => line.includes('keeps alice') && line.includes('until it restarts'))).toBe(true);
  expect(ofUsers([...one.requests, ...two.requests])).toEqual(
    new Set(['GET /api/u/alice/none/models', 'POST /api/u/alice/chat/completions']),
  );
  const read = scripted([...base, ["Read alice's own routes", 'yes']]);
  const answers = await run(read);
  expect(answers.user).toMatchObject({ role: 'admin' });
  expect(ofUsers(one.requests)).toContain('GET /api/u/alice/providers');
  expect(ofUsers(two.requests)).toEqual(new Set(['GET /api/u/alice/none/models']));
  expect(read.seen.at(-2)).toContain('user-provider/home');
  expect(read.seen.at(-2)).toContain('user-rotation/mine');
});

test('marks a dedicated test user in the file, and reads its routes without another prompt', async () => {
  await using one = await startTinyNode({ user: USER });
  const script = scripted([
    ['Addresses of the nodes', one.url],
    ['Name of a user', 'alice'],
    ['token of alice', 'ALICE_TOKEN'],
    ['dedicated test user', 'yes'],
  ]);
  const answers = await run(script);
  expect(script.seen.some((line) => line.startsWith('Read alice'))).toBe(false);
  expect(ofUsers(one.requests)).toContain('GET /api/u/alice/rotations');
  const cluster = parseCluster(clusterText(answers, 's'), { file: 'f', env: ENV, readFile: () => '' });
  expect(cluster.identities.find(({ id }) => id === 'alice')).toMatchObject({ harness: true, role: 'admin' });
});

test('reports an unreachable node at once, and lets the user correct, keep or remove it', async () => {
  await using one = await startTinyNode();
  const both = `${one.url} ${CLOSED_URL}`;
  const kept = scripted([
    ['Addresses', both],
    ['cannot be reached', 'Keep'],
  ]);
  expect((await run(kept)).nodes.map(({ url }) => url)).toEqual([one.url, CLOSED_URL]);
  expect(kept.seen.find((line) => line.includes(CLOSED_URL))).toContain('connection refused');
  const left = scripted([
    ['Addresses', both],
    ['cannot be reached', 'Remove'],
  ]);
  expect((await run(left)).nodes.map(({ url }) => url)).toEqual([one.url]);
  const corrected = scripted([
    ['Addresses', both, one.url],
    ['cannot be reached', 'Correct'],
  ]);
  expect((await run(corrected)).nodes.map(({ url }) => url)).toEqual([one.url]);
});

test('reports a token of the wrong kind at its prompt', async () => {
  await using one = await startTinyNode({ user: USER });
  const script = scripted([
    ['Addresses', one.url],
    ['global token', 'ALICE_TOKEN', 'AISBF_CHECK_TOKEN'],
  ]);
  await run(script);
  expect(script.seen.some((line) => line.includes("a user's token, not one of the nodes' configuration"))).toBe(true);
  expect(script.seen.filter((line) => line.includes('with a global token'))).toHaveLength(2);
});

test('says what Enter does at the global token, and asks again unless the user confirms that there is none', async () => {
  await using one = await startTinyNode();
  const script = scripted([
    ['Addresses', one.url],
    ['with a global token', '', 'OPS_TOKEN'],
  ]);
  expect((await run(script, { OPS_TOKEN: TINY_TOKEN })).globalToken).toBe('OPS_TOKEN');
  expect(script.seen.filter((line) => line.includes('global token'))).toEqual([
    expect.stringContaining('Type its name, such as AISBF_CHECK_TOKEN. Enter alone means none.'),
    expect.stringContaining('Continue without a global token?'),
    expect.stringContaining('Enter alone means none.'),
  ]);
});

test('the answers given before Ctrl-C are kept and make a valid cluster file', async () => {
  await using one = await startTinyNode();
  const script = scripted([
    ['Addresses', `north=${one.url}`],
    ['global token', '^C'],
  ]);
  let last: InitAnswers | undefined;
  await expect(
    run(script, ENV, (answers) => {
      last = answers;
    }),
  ).rejects.toThrow(Cancelled);
  const text = last === undefined ? '' : clusterText(last, 's');
  expect(parseCluster(text, { file: 'f', env: {}, readFile: () => '' }).nodes).toMatchObject([{ id: 'north', url: one.url }]);
});

test('a user named ops does not clash with the identity of the global token', () => {
  const answers: InitAnswers = {
    name: 'x',
    nodes: [{ id: 'n1', url: 'http://a' }],
    globalToken: 'T',
    user: { username: 'ops', token: 'U' },
    routes: ['p/m'],
  };
  expect(draftProblem(answers, {}, FILE)).toBeUndefined();
});

test("with only a user's token, offers the routes that the nodes list and preselects none", async () => {
  await using one = await startTinyNode({ user: USER, rotations: ['support'] });
  const script = scripted([
    ['Addresses', one.url],
    ['with a global token', ''],
    ['without a global token', 'yes'],
    ['Name of a user', 'alice'],
    ['token of alice', 'ALICE_TOKEN'],
  ]);
  const answers = await run(script, { ALICE_TOKEN: USER.token });
  expect(script.seen.filter((line) => /global token|Name of a user/.test(line))).toEqual([
    expect.stringContaining('with a global token'),
    expect.stringContaining('Continue without a global token?'),
    expect.stringMatching(/^The file has no global token, .* cooldown\.$/),
    expect.stringContaining('Name of a user'),
  ]);
  expect(script.seen.at(-2)).toBe('Routes that your apps call: rotation/support');
  expect(answers.routes).toEqual([]);
  expect(draftProblem({ ...answers, routes: ['rotation/support'] }, {}, FILE)).toBeUndefined();
});

test.each([
  ['MySQL URL', 'mysql://'],
  ['Redis URL', 'redis://'],
])('a variable that holds no %s is rejected at its prompt', async (prompt, scheme) => {
  await using node = await startTinyNode();
  const script = scripted([
    ['Addresses of the nodes', node.url],
    [prompt, 'ALICE_TOKEN', ''],
  ]);
  await run(script);
  expect(script.refused).toEqual([expect.stringContaining(scheme)]);
  expect(script.refused.join()).not.toContain(USER.token);
});

test.each([
  ['X-Upstream', ' is http://'],
  ['x-sometimes', ' is http://'],
  ['x-absent', 'No response of the balancer has the header x-absent.'],
])('the header %s is looked up in the responses when it is typed', async (header, said) => {
  await using node = await startTinyNode();
  const { host } = new URL(node.url);
  let count = 0;
  await using balancer = await httpServer((_, response) => {
    response.writeHead(200, { 'x-upstream': host, ...(count++ % 2 === 0 && { 'x-sometimes': host }) }).end();
  });
  const script = scripted([
    ['Addresses of the nodes', node.url],
    ['load balancer', balancer.url],
    ['Response header', 'another one'],
    ['Name of that header', header],
  ]);
  await run(script);
  expect(script.seen).toContainEqual(expect.stringContaining(said));
});

test.for([
  { version: '0.100.0', answer: 'yes', line: '\nreadRotations: true\n', isAsked: true },
  { version: '0.100.0', answer: 'no', line: '\n# readRotations: true\n', isAsked: true },
  { version: '0.99.87', answer: 'yes', line: '\n# readRotations: true\n', isAsked: false },
])('over plain HTTP on $version, the answer $answer decides on readRotations: $isAsked', async ({ version, answer, line, isAsked }) => {
  await using node = await startTinyNode({ pages: { '/version': { version } } });
  await using proxy = await startForwardProxy({ hosts: { 'n1.example.test:80': Number(new URL(node.url).port) } });
  const { dialog, seen } = scripted([
    ['Addresses of the nodes', 'http://n1.example.test'],
    ['read the rotations', answer],
  ]);
  const discovery = createDiscovery(ENV, new AbortController().signal, { file: FILE, caFiles: [], proxy: proxy.url });
  const answers = await runInitDialog({ dialog, discovery, isSet: (name) => name in ENV, problemOf: () => undefined }, () => undefined);
  expect(clusterText(answers, 's')).toContain(line);
  expect(seen.some((text) => text.includes('can hold an API key'))).toBe(isAsked);
});

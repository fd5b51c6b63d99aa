import { range } from 'es-toolkit';
import { expect, test } from 'vitest';
import { screenRowsOf } from '../../tools/corpus/report-length.js';
import { completion, type Respond, startCluster } from '../probe/specs/scripted-cluster.js';
import { aWorkspace } from './command-line.js';

const chatSpec = (index: number) =>
  `- { name: chat ${index}, as: ops, chat: { model: p${index % 3}/m, prompt: hi ${index} }, expect: { content: { contains: word${index} } } }`;
const readSpec = (index: number) =>
  `- { name: read ${index}, as: alice, request: GET /page/${index}, expect: { json: { page: ${index} } } }`;
const SPECS = range(7).flatMap((index) => [chatSpec(index), readSpec(index)]);
const ALL_WORDS = range(7).map((index) => `word${index}`);

const healthy: Respond = ({ method, url }) =>
  method === 'POST'
    ? completion({ content: ALL_WORDS.join(' ') }, { id: crypto.randomUUID() })
    : { json: { page: Number(url.split('/').at(-1)) } };
const refuses: Respond = () => ({ status: 403, json: { detail: 'no entry' } });
const refusesAtLength: Respond = ({ url }) => ({ status: 409, json: { detail: `no entry to ${url}, ${'and so on '.repeat(90)}` } });
const rambles: Respond = ({ node }) =>
  completion({ content: `no entry on ${node}, ${'and so on '.repeat(90)}` }, { id: crypto.randomUUID() });

async function gateWith(fault: Respond, brokenNodes: RegExp, specs = SPECS) {
  const respond: Respond = (request) => {
    const isSpec = request.method === 'POST' || request.url.startsWith('/page/');
    return isSpec && brokenNodes.test(request.node) ? fault(request) : healthy(request);
  };
  const { cluster, env } = await startCluster(specs.join('\n'), respond, { nodeIds: range(1, 7).map((index) => `n${index}`) });
  await using workspace = await aWorkspace();
  const gate = await workspace.runWith(
    env,
    'gate',
    '--cluster',
    cluster,
    '--check',
    'specs',
    '--allow',
    'spends',
    '--record',
    'run.ndjson',
  );
  return { ...gate, everything: (await workspace.run('judge', 'run.ndjson', '--all')).stdout };
}

test.for<[string, Respond, RegExp]>([
  ['one node refuses them', refuses, /n3/],
  ['every node refuses them', refuses, /n/],
  ['two nodes give each a long error of its own', refusesAtLength, /n[23]/],
  ['every node gives each a long error of its own', refusesAtLength, /n/],
  ['one node gives long wrong answers', rambles, /n3/],
  ['every node gives long wrong answers', rambles, /n/],
])('a gate of 14 specs fits on 50 rows if %s', async ([, fault, brokenNodes]) => {
  const { exitCode, stdout, stderr, everything } = await gateWith(fault, brokenNodes);
  expect(exitCode).toBe(1);
  expect(screenRowsOf(stderr) + screenRowsOf(stdout), stdout).toBeLessThanOrEqual(50);
  expect(stdout.split('\n').slice(0, 25).join(' ')).toMatch(/no\s+entry/);
  for (const index of range(7)) expect(everything).toContain(`✗ read ${index} > on n3 as alice`);
});

test('specs that fail alike without a known cause share one finding', async () => {
  const { stdout } = await gateWith(refuses, /n/, range(14).map(readSpec));
  expect(stdout.match(/^ERROR .*/gm)).toEqual(['ERROR  Spec "read 0" fails (and 13 more like it)']);
});

test('specs that get the same error are one block, and the error is said once', async () => {
  const { stdout } = await gateWith(refuses, /n3/, range(14).map(readSpec));
  expect(stdout.match(/^✗ /gm)).toHaveLength(1);
  expect(stdout).toMatch(/likewise +"read 1", "read 2", "read 3" and 10 more/);
  expect(stdout.match(/no\s+entry/g)).toHaveLength(1);
});

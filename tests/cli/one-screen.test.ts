import { range } from 'es-toolkit';
import { expect, test } from 'vitest';
import { screenRowsOf } from '../../tools/corpus/report-length.js';
import { completion, type Received, type Respond, startCluster } from '../runner/specs/scripted-cluster.js';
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
  const judge = async (...options: readonly string[]) => (await workspace.run('judge', 'run.ndjson', ...options)).stdout;
  return { ...gate, everything: await judge('--all'), short: await judge('-o', 'short') };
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

const pageOf = ({ url }: Received): number => Number(url.split('/').at(-1));

/** Page 0 fails on n2 and page 1 on n3, each in its own way. All other pages are wrong on every node. */
const threeFaults: Respond = (request) => {
  if (pageOf(request) > 1) return { json: { page: 'gone' } };
  if (pageOf(request) === 0 && request.node === 'n2') return { status: 500, json: { detail: 'disk full' } };
  return pageOf(request) === 1 && request.node === 'n3' ? { json: { page: 'outdated' } } : healthy(request);
};

test('three errors show their response and first check, and further ones get titles and then a count', async () => {
  const { stdout, short } = await gateWith(threeFaults, /n/, range(20).map(readSpec));
  for (const text of [stdout, short]) {
    expect(text.match(/first check/g), text).toHaveLength(3);
    expect(text).toMatch(/fails on n2\s.*disk full.*fails on n3\s.*outdated/s);
    expect(text).toContain('gone');
    expect(text).not.toContain('like it');
  }
  expect(stdout).toMatch(/^ERROR {2}Spec "read \d+" fails\nand \d+ more findings; --all shows each$/m);
  expect(short).toMatch(/^next: curl /m);
  expect(short).toContain('and 17 more findings');
  expect(short.trimEnd().split('\n')).toHaveLength(12);
});

test('many specs with one cause do not crowd out the last, which has another', async () => {
  const fault: Respond = (request) => (pageOf(request) === 9 ? refuses(request) : { json: { page: 'gone' } });
  const { stdout, short } = await gateWith(fault, /n/, range(10).map(readSpec));
  for (const text of [stdout, short]) expect(text).toMatch(/Spec "read 9" fails\s.*no entry.*first check/s);
});

test.for([
  { nodes: ['n2', 'n2'], responses: ['a', 'b'], areAlike: true },
  { nodes: ['n2', 'n3'], responses: ['a', 'a'], areAlike: true },
  { nodes: ['n2', 'n3'], responses: ['a', 'b'], areAlike: false },
])('specs that miss one expectation on $nodes with $responses fail alike: $areAlike', async ({ nodes, responses, areAlike }) => {
  const specs = range(2).map((index) => `- { name: read ${index}, as: ops, request: GET /page/${index}, expect: { json: { state: ok } } }`);
  const fault: Respond = (request) => ({ json: { state: request.node === nodes[pageOf(request)] ? responses[pageOf(request)] : 'ok' } });
  const { stdout } = await gateWith(fault, /n/, specs);
  expect(/likewise|like it|also n/.test(stdout), stdout).toBe(areAlike);
});

test('one error on different specs of two nodes is one finding', async () => {
  const fault: Respond = (request) =>
    request.node === `n${2 + (pageOf(request) % 2)}`
      ? { status: 500, json: { detail: `disk full on ${request.node}.local` } }
      : healthy(request);
  const { short } = await gateWith(fault, /n/, range(4).map(readSpec));
  expect(short).toMatch(/^ERROR .*n2.*n3/);
  expect(short).not.toContain('also error');
});

import { expect, test } from 'vitest';
import { gridOf } from '../../../packages/aisbf-check/src/report/grid-data.js';
import { checksNamed } from '../../../packages/aisbf-check/testing/stored/checks-named.js';
import { httpOf } from '../../../packages/aisbf-check/testing/stored/edits.js';
import { healthy } from '../../../packages/aisbf-check/testing/stored/records.js';
import { type Respond, runSpecs } from './scripted-cluster.js';

const record = healthy();

function listingAt(path: string): string | undefined {
  const observations = record.observations.filter(({ question }) => question.kind === 'http' && question.path === path);
  return observations.map(httpOf).find((response) => response?.status === 200)?.body;
}

type Change = readonly [from: string, to: string];
const NEW_MODEL: Change = ['gamma/chat-model', 'gamma/large'];
const NEW_ROTATION: Change = ['chat-thorough', 'support'];

/** Only n2 has the change. It is also the only node that serves any other path than a listing. */
const changedOnSecond =
  ([from, to]: Change): Respond =>
  ({ node, url }) => {
    const listing = listingAt(url.replace('/u/probe', ''));
    if (listing !== undefined) return { text: node === 'n2' ? listing.replaceAll(from, to) : listing };
    return node === 'n2' ? { json: {} } : { status: 404, json: { detail: 'no such item' } };
  };

const spec = (path: string, expectation: string, name = 'app'): string =>
  `- { name: ${name}, as: ${path.includes('probe') ? 'probe' : 'ops'}, request: GET ${path}, expect: { ${expectation} } }\n`;
const offers = (model: string, path = '/api/v1/models'): string => spec(path, `json: { "data[].id": { contains: ${model} } }`);
const vote = (name: string): string => spec('/api/v1/models', 'sameOnAllNodes: "sort(data[].id)"', name);

const runWith = (change: Change, specs: string, nodeIds = ['n1', 'n2', 'n3']) =>
  runSpecs(specs, changedOnSecond(change), {
    checks: checksNamed('same-inventory', 'specs'),
    clusterKeys: 'compareProviderSettings: false',
    nodeIds,
  });

test.for<[string, readonly string[], Change, string]>([
  ['wants its new model', ['n1 n3'], NEW_MODEL, offers('gamma/large')],
  ["wants its new model in a user's list", ['n1 n3'], NEW_MODEL, offers('gamma/large', '/api/u/probe/models')],
  ['wants its new model, and others compare the nodes', ['n1 n3'], NEW_MODEL, offers('gamma/large') + ['a', 'b', 'c'].map(vote).join('')],
  ['wants its new rotation among the models', ['n1 n3'], NEW_ROTATION, offers('rotation/support')],
  [
    'wants its new rotation among the rotations',
    ['n1 n3'],
    NEW_ROTATION,
    spec('/api/rotations', 'json: { "keys(@)": { contains: support } }'),
  ],
  ['reads its new rotation', ['n1 n3'], NEW_ROTATION, spec('/api/rotations/support', 'status: 200')],
  ['wants the model of the majority', ['n2'], NEW_MODEL, offers('gamma/chat-model')],
  ['only compares the nodes', ['n2'], NEW_MODEL, vote('a')],
  ['passes everywhere', ['n2'], NEW_MODEL, offers('alpha/chat-model')],
  ['fails everywhere', ['app', 'n2'], NEW_MODEL, offers('omega/chat-model')],
  ['fails on the others for another reason', ['n1 n3', 'n2'], NEW_MODEL, spec('/api/v1/stock', 'status: 200')],
])('if n2 differs and a spec %s, the findings name %j', async ([, suspected, change, specs]) => {
  const { findings, view, document } = await runWith(change, specs);
  expect(findings.map(({ suspects }) => suspects.join(' ')).toSorted()).toEqual(suspected);
  const { columns, rows } = gridOf(view, document);
  expect(rows.some(({ marks }) => marks[columns.indexOf('n2')]?.status === 'fail')).toBe(suspected.includes('n2'));
  expect(document.findings.some(({ firstCheck }) => firstCheck.includes('for a day'))).toBe(change === NEW_MODEL);
});

test('a spec decides between two nodes', async () => {
  const { findings } = await runWith(NEW_MODEL, offers('gamma/large'), ['n1', 'n2']);
  expect(findings).toMatchObject([{ id: 'node-config-differs', suspects: ['n1'] }]);
});

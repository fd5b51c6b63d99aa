import { describe, expect, it } from 'vitest';
import { parseCluster } from '../../cluster-file/load.js';
import type { ComparedClusters, ConfigurationSnapshot, TopicReading } from '../../model/configuration-snapshot.js';
import { terminalText } from '../../report/terminal-text.js';
import { compareClusters } from './compare-clusters.js';
import { unacceptedDifferences } from './comparison.js';
import { endpointFields } from './provider-endpoint.js';

type Items = Readonly<Record<string, Readonly<Record<string, string>>>>;
type Overrides = Partial<ConfigurationSnapshot>;

/** The listing of each source. */
const readingOf = (bySource: Readonly<Record<string, Items>>): TopicReading => ({
  sources: Object.keys(bySource),
  items: Object.entries(bySource).flatMap(([source, items]) =>
    Object.entries(items).map(([name, values]) => ({ name, values, sources: [source] })),
  ),
});
const onEveryNode = (items: Items): TopicReading => readingOf({ n1: items, n2: items });
const rotation = (values: Items[string]): Overrides => ({ topics: { rotations: onEveryNode({ support: values }) } });

const snapshot = (cluster: string, overrides: Overrides): ConfigurationSnapshot => ({
  cluster,
  environment: 'production',
  at: '2026-05-05T12:00:00.000Z',
  nodes: ['n1', 'n2'],
  declares: ['global', 'mysql'],
  topics: {},
  names: {},
  ...overrides,
});

function compare(
  blue: Overrides,
  green: Overrides,
  fileLines: readonly string[] = [],
  sourceKind: ComparedClusters['sourceKind'] = 'cluster-file',
) {
  const text = terminalText(['nodes: ["http://green.invalid"]', ...fileLines].join('\n'));
  const cluster = parseCluster(text, { file: 'green.yaml', env: {}, readFile: () => '' });
  return compareClusters(
    { reference: snapshot('blue', blue), candidate: snapshot('green', green), source: 'blue.yaml', sourceKind, notes: [] },
    cluster,
  );
}

const statuses = (blue: Overrides, green: Overrides) => compare(blue, green).differences.map(({ topic, status }) => `${topic} ${status}`);

describe('acceptances', () => {
  const [before, after] = [rotation({ 'a/m': '10' }), rotation({ 'a/m': '5' })];
  const { acceptLines } = compare(before, after);

  it('cover the printed difference, and no other change of the same thing', () => {
    expect(compare(before, after, acceptLines).differences).toMatchObject([{ status: 'accepted', reason: 'intended change' }]);
    expect(unacceptedDifferences(compare(before, rotation({ 'a/m': '6' }), acceptLines))).toHaveLength(1);
    expect(unacceptedDifferences(compare(after, before, acceptLines))).toHaveLength(1);
  });

  it('of a new rotation cover only the members that it had when it was accepted, also if they are too many to print', () => {
    const members = Object.fromEntries(Array.from({ length: 50 }, (_, index) => [`a/model-${index}`, '1']));
    const none = { topics: { rotations: onEveryNode({}) } };
    const lines = compare(none, rotation(members)).acceptLines;
    expect(unacceptedDifferences(compare(none, rotation(members), lines))).toEqual([]);
    expect(unacceptedDifferences(compare(none, rotation({ ...members, 'a/model-49': '2' }), lines))).toHaveLength(1);
  });

  it('can be appended to those that the file has', () => {
    const twoChanges = rotation({ 'a/m': '5', 'b/m': '1' });
    const more = compare(before, twoChanges, acceptLines).acceptLines;
    expect(unacceptedDifferences(compare(before, twoChanges, [...acceptLines, ...more]))).toEqual([]);
  });

  it.each(['"}, x: [', 'a\nb', '\u001b[31m', '“quoted” 模型 🙂', '##[error]', '\u202e', 'constructor', '10'])(
    'survive the name %j',
    (name) => {
      const changed = { topics: { rotations: onEveryNode({ support: { 'a/m': '10', [name]: '1' }, [name]: {} }) } };
      const { differences } = compare(before, changed, compare(before, changed).acceptLines);
      expect(differences.map(({ status }) => status)).toEqual(['accepted', 'accepted']);
    },
  );

  it('may have numbers without quotes, and the list may be empty', () => {
    const written = ['acceptedDifferences:', '  - { topic: rotations, name: support, field: a/m, from: 10, to: 5, reason: cheaper }'];
    expect(unacceptedDifferences(compare(before, after, written))).toEqual([]);
    expect(unacceptedDifferences(compare(before, after, ['acceptedDifferences:']))).toHaveLength(1);
  });

  it('are unused once the difference is gone, but not if the topic was not read', () => {
    expect(compare(after, after, acceptLines).unusedAcceptances).toMatchObject([{ from: '10', to: '5' }]);
    expect(compare({}, after, acceptLines).unusedAcceptances).toEqual([]);
  });
});

describe('nothing is equal without proof', () => {
  const usual = rotation({ 'a/m': '10' });
  const drifted = { topics: { rotations: readingOf({ n1: { support: { 'a/m': '10' } }, n2: { support: { 'a/m': '5' } } }) } };
  const gapsOf = (blue: Overrides, green: Overrides) => compare(blue, green).notCompared.filter(({ topic }) => topic === 'rotations');

  it('nodes that disagree are a difference, in either cluster or in both', () => {
    expect(compare(drifted, usual).differences).toMatchObject([
      { from: '10 or 5', to: '10', text: 'member a/m in rotation support: 10 in green, the nodes of blue disagree (10 on n1; 5 on n2)' },
    ]);
    expect(statuses(usual, drifted)).toEqual(['rotations unaccepted']);
    expect(statuses(drifted, drifted)).toEqual(['rotations unaccepted']);
  });

  it('a node that lacks a rotation is a difference', () => {
    const lacking = { topics: { rotations: readingOf({ n1: { support: { 'a/m': '10' } }, n2: {} }) } };
    expect(compare(lacking, usual).differences).toMatchObject([{ from: 'a/m=10 or absent', to: 'a/m=10', status: 'unaccepted' }]);
  });

  it('a failed read is inconclusive, and a missing declaration or node is a warning', () => {
    const oneMoreNode = { ...usual, nodes: ['n1', 'n2', 'n3'] };
    expect(gapsOf({}, usual)).toMatchObject([{ effect: 'inconclusive' }]);
    expect(gapsOf({ declares: [] }, usual)).toMatchObject([
      { effect: 'warning', reason: 'the cluster file of blue has no global identity' },
    ]);
    expect(gapsOf(oneMoreNode, usual)).toMatchObject([{ effect: 'warning', reason: 'not read on n3 of blue' }]);
    expect(compare(oneMoreNode, usual).equal).toEqual([]);
    expect(compare(usual, usual).equal).toEqual(['rotations']);
  });

  it('without a global token the names are compared', () => {
    const withNames = (items: Items): Overrides => ({ declares: [], names: { rotations: onEveryNode(items) } });
    expect(compare(withNames({ a: {}, b: {} }), withNames({ a: {} })).differences).toMatchObject([{ text: 'only blue has rotation b' }]);
    expect(compare(withNames({ a: {} }), withNames({ a: {} })).equal).toEqual([]);
  });
});

describe('expected differences', () => {
  const released = (release: string, columns: Items[string]): Overrides => ({
    topics: { release: onEveryNode({ '': { '': release } }), schema: readingOf({ mysql: { users: columns } }) },
  });

  it('a newer release may add a column, but not remove one', () => {
    const [older, newer] = [released('0.99.87', { id: '' }), released('0.99.100', { id: '', locale: '' })];
    expect(statuses(older, newer)).toEqual(['release expected', 'schema expected']);
    expect(statuses(newer, older)).toEqual(['release expected', 'schema expected']);
    expect(statuses(older, released('0.99.100', {}))).toEqual(['release expected', 'schema unaccepted']);
    expect(statuses(older, released('0.99.87', { id: '', locale: '' }))).toEqual(['schema unaccepted']);
  });

  it('a newer release may list the models of a provider that the older one could not load', () => {
    const listing = (release: string, models: Items): Overrides => ({
      topics: { release: onEveryNode({ '': { '': release } }), models: onEveryNode(models) },
      names: { providers: onEveryNode({ a: {} }) },
    });
    const models = { a: { 'a/m': '' } };
    expect(statuses(listing('0.99.87', {}), listing('0.99.92', models))).toEqual(['release expected', 'models expected']);
    expect(statuses(listing('0.99.87', models), listing('0.99.92', {}))).toEqual(['release expected', 'models unaccepted']);
  });

  it('local providers may have other ports only if all of them have', () => {
    const at = (a: number, b: number, host = '127.0.0.1'): Overrides => ({
      topics: { providers: onEveryNode({ a: endpointFields(`http://${host}:${a}/v1`), b: endpointFields(`http://${host}:${b}/v1`) }) },
    });
    expect(statuses(at(1, 2), at(3, 4))).toEqual(['providers expected', 'providers expected']);
    expect(statuses(at(1, 2), at(3, 2))).toEqual(['providers unaccepted']);
    expect(statuses(at(1, 2), at(3, 3))).toEqual(['providers unaccepted', 'providers unaccepted']);
    expect(statuses(at(1, 2, 'llm'), at(3, 4, 'llm'))).toEqual(['providers unaccepted', 'providers unaccepted']);
  });
});

describe('shared stores', () => {
  const database = { schema: 'aisbf', host: 'db:3306', uuid: 'u1', startedAt: 1_000 };
  const redis = { prefixes: ['aisbf:'], server: { runId: 'r1', db: '0' } };
  const sharedWith = (staging: Overrides) =>
    compare({ database, redis }, { environment: 'staging', database, redis, ...staging }).shared.flatMap(({ store, isAllowed }) =>
      isAllowed ? [] : store,
    );

  it.each<[string, Overrides, readonly string[]]>([
    ['the same stores', {}, ['mysql', 'redis']],
    ['the same environment', { environment: 'Production' }, []],
    ['another schema', { database: { ...database, schema: 'staging' } }, ['redis']],
    ['another server with the same host name', { database: { ...database, uuid: 'u2' } }, ['redis']],
    ['a clone that runs beside its origin', { database: { ...database, startedAt: 9_000 } }, ['redis']],
    ['a prefix below the other', { redis: { ...redis, prefixes: ['aisbf:staging:'] } }, ['mysql', 'redis']],
    ['another prefix', { redis: { ...redis, prefixes: ['staging:'] } }, ['mysql']],
    ['another Redis database', { redis: { ...redis, server: { runId: 'r1', db: '1' } } }, ['mysql']],
    ['another Redis', { redis: { ...redis, server: { runId: 'r2', db: '0' } } }, ['mysql']],
  ])('%s', (_, staging, forbidden) => expect(sharedWith(staging)).toEqual(forbidden));

  it('a record cannot rule out a Redis that has restarted', () => {
    const staging = { environment: 'staging', database, redis: { ...redis, server: { runId: 'r2', db: '0' } } };
    expect(compare({ database, redis }, staging, [], 'record').notCompared).toContainEqual(
      expect.objectContaining({ topic: 'shared-prefixes' }),
    );
  });
});

it('an endpoint shows no login, query or key in its path, but a changed query or key is detected', () => {
  const fieldsOf = (key: string, version: string) =>
    endpointFields(`https://me:hunter2@gateway.invalid/v1/${key}/openai?k=hunter3&v=${version}`);
  const fields = fieldsOf('9f8e7d6c5b4a39281706', '1');
  expect(JSON.stringify(fields)).not.toMatch(/hunter|9f8e7d/);
  expect(fields['endpoint']).toMatch(/^https:\/\/gateway\.invalid\/v1\/sha256:\w+\/openai$/);
  expect(fieldsOf('0f8e7d6c5b4a39281706', '1')).not.toEqual(fields);
  expect(fieldsOf('9f8e7d6c5b4a39281706', '2')).not.toEqual(fields);
});

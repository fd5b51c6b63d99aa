import { describe, expect, it } from 'vitest';
import { answered } from '../../testing/checks/outcomes.js';
import { type PartOptions, partRecord } from '../../testing/record/part-record.js';
import { httpOf, instead } from '../../testing/stored/edits.js';
import { namedIn } from '../../testing/stored/random-names.js';
import { healthy, stored } from '../../testing/stored/records.js';
import { allChecks } from '../checks/registry.js';
import { parseModel } from '../contracts/model-grammar.js';
import { memoizePerObject } from '../model/once.js';
import { renderShort } from '../report/short.js';
import { type Assessment, assess } from '../run/assess.js';
import type { RunRecord } from './events.js';
import { mergeRecords } from './merge-records.js';
import { recordOf } from './reader.js';
import { runEvents } from './run-events.js';

/** Chats with this many models, which get the recorded responses, and a rotation with two providers. */
const ofModels = (count: number): PartOptions => ({
  cluster: {
    routes: [
      ...Array.from({ length: count }, (_, at) => ({
        id: `r${at}`,
        // The first model of each provider is that of its control chats. With another, the rotation's members would need direct chats.
        model: `${at % 3 === 0 ? 'beta' : 'alpha'}/${at < 2 ? 'chat-model' : `m${at}`}`,
        identities: ['ops'],
        expect: { status: 200 },
      })),
      { id: 'support', model: 'rotation:support-private-rotation', identities: ['ops'], expect: { status: 200 } },
    ],
  },
  rename: (text) => text.replaceAll(/\b(alpha|beta)\/m\d+/g, '$1/chat-model').replaceAll(/\|model:m\d+/g, '|model:chat-model'),
});

/** A check that the record does not name finds no responses in it. */
const checksOf = ({ started }: RunRecord) => allChecks.filter(({ id }) => started.checks.some((check) => check.id === id));
const partOf = (source: RunRecord, options: PartOptions = {}): RunRecord => partRecord(source, { checks: checksOf(source), ...options });

const assessed = memoizePerObject((record: RunRecord): Assessment => assess(record, allChecks, { now: new Date(record.started.at) }));
const documentOf = (record: RunRecord) => assessed(record).document;

const shardsOf = (source: RunRecord, of: number, options: PartOptions = {}): readonly RunRecord[] =>
  Array.from({ length: of }, (_, at) => partOf(source, { ...options, shard: { index: at + 1, of } }));

const DOWN = 'node-down@aisbf-2';
const OTHER_DATABASE = 'node-on-other-database@aisbf-2';

const nodeWithoutBeta = namedIn(OTHER_DATABASE, 'aisbf-1');
const betaFails = instead(
  ({ kind, factors }, one) =>
    kind === 'http' && (httpOf(one)?.servedBy?.node ?? factors.node) === nodeWithoutBeta && factors.provider === 'beta',
  answered(500, { detail: "Error code: 500 - {'error': {'message': 'down'}}" }),
);

/** Shards can divide these chats, because none goes through a rotation and no check chooses its route. */
const divisible = ({ started }: RunRecord): PartOptions => ({
  cluster: { routes: started.cluster.routes.filter(({ model }) => parseModel(model)?.kind === 'provider') },
  checks: allChecks.filter(({ id }) => ['identities', 'same-inventory', 'route-matrix'].includes(id)),
});

describe('a cluster in shards', () => {
  it.each([
    [20, 'healthy', 'healthy-lab', ofModels(20), 0],
    [5, 'with a node that is down', DOWN, {}, 1],
    [5, 'with a provider that fails on one node, and a node on another database', OTHER_DATABASE, { edits: [betaFails] }, 1],
  ])('%i, %s: the merged records give the same document, byte for byte', (shards, _, name, options, exitCode) => {
    const merged = mergeRecords(shardsOf(stored(name), shards, options).toReversed());
    const whole = partOf(stored(name), options);
    expect(documentOf(whole).exitCode).toBe(exitCode);
    expect(JSON.stringify(documentOf(merged), null, 1)).toBe(JSON.stringify(documentOf(whole), null, 1));
  });

  it.each([
    ['healthy', 'healthy-lab', [], 0],
    ['with a node that is down', DOWN, [], 1],
    ['with a provider that fails on one node', OTHER_DATABASE, [betaFails], 1],
  ])('divided by provider, %s: the merged records give the same document', (_, name, edits, exitCode) => {
    const merged = mergeRecords(shardsOf(stored(name), 4, { ...divisible(stored(name)), edits }).toReversed());
    const whole = partOf(stored(name), { ...divisible(stored(name)), edits });
    expect(documentOf(whole).exitCode).toBe(exitCode);
    expect(JSON.stringify(documentOf(merged), null, 1)).toBe(JSON.stringify(documentOf(whole), null, 1));
    // Several shards need the same listings, and reports for people show what was actually sent.
    expect(merged.ended?.spent.requests).toBeGreaterThan(whole.ended?.spent.requests ?? 0);
  });
});

describe('three shards', () => {
  const shards = shardsOf(healthy(), 3, divisible(healthy()));
  const [first, second, third] = shards;
  if (first === undefined || second === undefined || third === undefined) throw new Error('no shards');

  it('together contain every test case once, and none is empty', () => {
    const places = shards.flatMap(({ planned }) => planned?.share?.places ?? []);
    expect(places.toSorted((a, b) => a - b)).toEqual(Array.from({ length: first.planned?.share?.of ?? 0 }, (_, at) => at));
    expect(shards.filter(({ planned }) => planned?.cells.length === 0)).toEqual([]);
  });

  it('are read back from the merged record', () => {
    const merged = mergeRecords(shards);
    const events: unknown[] = JSON.parse(JSON.stringify([...runEvents(merged)]));
    expect(JSON.stringify(documentOf(recordOf(events)))).toBe(JSON.stringify(documentOf(merged)));
  });

  it('a single shard says that it is partial', () => {
    const { view, document } = assessed(second);
    expect(document).toMatchObject({ exitCode: 0, findings: [], shard: { index: 2, of: 3 } });
    expect(renderShort(view, document)).toMatch(/^PART Shard 2 of 3 only\. /);
  });

  it('a single shard with failures names no cause', () => {
    const { document } = assessed(partOf(stored(DOWN), { shard: { index: 1, of: 3 } }));
    expect(document.exitCode).toBe(1);
    expect(document.findings).toMatchObject([
      { id: 'shard-fails', culprits: [], next: 'aisbf-check merge RECORD... --cluster /lab/checks.yaml' },
    ]);
  });

  it('a missing shard is reported, and the run does not pass', () => {
    const { view, document } = assessed(mergeRecords([first, third]));
    const testCases = second.planned?.cells.length ?? 0;
    expect(document).toMatchObject({ exitCode: 2, verdict: 'unknown', findings: [], missingShards: [{ missing: [2], of: 3, testCases }] });
    expect(renderShort(view, document)).toMatch(`INCOMPLETE Shard 2 of 3 is missing: ${testCases} tests have no result.`);
  });

  const changed = (change: Partial<RunRecord['started']>): RunRecord => ({ ...second, started: { ...second.started, ...change } });
  it.each([
    ['twice the same', first, /both shard 1 of 3\. Please name each shard once/],
    ['of another run', changed({ shard: { index: 2, of: 3, run: 'other' } }), /their seeds differ, so they come from different runs/],
    ['of another division', changed({ shard: { index: 2, of: 4, run: 'seed-1' } }), /one run has 3 shards and the other 4/],
    ['of another version', changed({ tool: '0.0.9' }), `aisbf-check ${first.started.tool} made one and 0.0.9 the other`],
    [
      'of another cluster file',
      changed({ cluster: { ...second.started.cluster, environment: 'staging' } }),
      /cluster files differ in environment/,
    ],
    ['a whole run', healthy(), /is not a shard\. Please name the shards of one run/],
  ])('%s: refused', (_, other, said) => {
    expect(() => mergeRecords([first, other])).toThrow(said);
  });
});

describe('two vantage points with two shards each', () => {
  const parts = ['home', 'office'].flatMap((vantage) =>
    [1, 2].map((index) => partOf(stored(OTHER_DATABASE), { vantage, shard: { index, of: 2 } })),
  );

  it('are one run', () => {
    const { view, document } = assessed(mergeRecords(parts));
    expect(document.findings).toMatchObject([
      { id: 'node-on-another-database', culprits: [{ factor: 'node', level: namedIn(OTHER_DATABASE, 'aisbf-2') }] },
    ]);
    expect(view.vantages?.map(({ vantage, cases }) => [vantage, cases.length])).toEqual([
      ['home', view.cases.length / 2],
      ['office', view.cases.length / 2],
    ]);
  });

  it('report a shard that one of them lacks', () => {
    const { document } = assessed(mergeRecords(parts.slice(0, 3)));
    expect(document.missingShards).toMatchObject([{ vantage: 'office', missing: [2], of: 2 }]);
  });
});

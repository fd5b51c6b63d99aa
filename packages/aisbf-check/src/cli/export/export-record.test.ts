import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { unanswered } from '../../../testing/checks/outcomes.js';
import { partRecord } from '../../../testing/record/part-record.js';
import { http, instead } from '../../../testing/stored/edits.js';
import { namedIn } from '../../../testing/stored/random-names.js';
import { healthy, stored } from '../../../testing/stored/records.js';
import { allChecks } from '../../checks/registry.js';
import { tls } from '../../checks/verify/tls/check.js';
import { defineCheck } from '../../engine/check.js';
import { fail } from '../../engine/results.js';
import { mapTexts } from '../../privacy/map-texts.js';
import type { RunRecord } from '../../record/events.js';
import { mergeRecords } from '../../record/merge-records.js';
import { recordOf } from '../../record/reader.js';
import { type Assessment, assess } from '../../run/assess.js';
import { exportRecord } from './export-record.js';
import { publicWords } from './public-words.js';

const now = new Date('2026-11-23T00:00:00Z');
const records = join(import.meta.dirname, '../../../../../fixtures/records');

const eventsOf = (text: string): readonly unknown[] =>
  text
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => JSON.parse(line));

const fixture = (name: string): readonly unknown[] => eventsOf(readFileSync(join(records, name), 'utf8'));
const exported = (record: RunRecord, checks = allChecks) =>
  exportRecord(record, checks, { words: publicWords(), name: 'ticket.ndjson', now });
const findingsIn = (record: RunRecord) => assess(record, allChecks, { now }).document.findings;

describe('an exported record', () => {
  const record = recordOf(fixture('0.99.87-n3-on-another-database.ndjson'));
  let ticket: ReturnType<typeof exportRecord>;
  beforeAll(() => {
    ticket = exported(record);
  });

  it('leads to the same findings, with the same counts', () => {
    expect(ticket.hasSameFindings).toBe(true);
    const [whole, left] = [findingsIn(record), findingsIn(recordOf(eventsOf(ticket.text)))];
    expect(left.map(({ id, culprits, evidence }) => ({ id, culprits, evidence }))).toEqual(
      whole.map(({ id, culprits, evidence }) => ({ id, culprits, evidence })),
    );
  });

  it('begins with a readable summary of the cause', () => {
    const remarks = ticket.text.split('\n').filter((line) => line.startsWith('#'));
    expect(remarks[0]).toBe('# ERROR n3 does not use the shared database');
    expect(remarks).toContain('# Run record for aisbf-check: aisbf-check judge ticket.ndjson');
  });

  it('holds no address', () => {
    const addresses = record.started.cluster.nodes.map(({ url }) => new URL(url).host);
    expect(addresses.filter((address) => ticket.text.includes(address))).toEqual([]);
  });
});

/** These belong to the record format and have fixed values. */
const FIXED = new Set(['kind', 'class', 'because', 'setting', 'trouble', 'node', 'protocol', 'untrusted', 'validFrom', 'validTo']);
const CANARY = 'Zeppelinstrasse';

/** Plants a canary in every string, every property name and one unknown property. */
function withCanaries(value: unknown, key = ''): unknown {
  if (typeof value === 'string') return FIXED.has(key) ? value : inText(value);
  if (Array.isArray(value)) return value.map((item) => withCanaries(item, key));
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(([name, item]) => [name, withCanaries(item, name)]);
  return { ...Object.fromEntries(entries), unheardOf: CANARY };
}

function inText(text: string): string {
  try {
    const json: unknown = JSON.parse(text);
    return typeof json === 'object' ? JSON.stringify({ ...Object(withCanaries(json)), [CANARY]: 1 }) : `${text} ${CANARY}`;
  } catch {
    return `${text} ${CANARY}`;
  }
}

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null;

function spoiled(event: unknown): unknown {
  if (!isObject(event)) return event;
  const { observation, cluster } = event;
  if (isObject(observation))
    return { ...event, observation: { ...observation, outcome: withCanaries(observation['outcome']), note: CANARY } };
  if (!isObject(cluster)) return { ...event, note: CANARY };
  const urls = mapTexts(cluster, (text, key) =>
    key === 'url' && text.startsWith('http') ? `http://${CANARY}.example:81/${CANARY}` : text,
  );
  return { ...event, note: CANARY, cluster: { ...Object(urls), file: `/home/${CANARY}/aisbf-check.yaml` } };
}

describe('text that is not allowlisted', () => {
  it.each(['0.99.87-healthy.ndjson', '0.99.92-as-released.ndjson'])(
    'does not get into an export, in whatever field it stands (%s)',
    (name) => {
      const events = fixture(name).map(spoiled);
      expect(JSON.stringify(events).split(CANARY).length).toBeGreaterThan(1_000);
      const lines = exported(recordOf(events)).text.split('\n');
      expect(lines.filter((line) => line.toLowerCase().includes(CANARY.toLowerCase()))).toEqual([]);
    },
  );
});

it('an export filters the reason of an interruption', () => {
  const { ended = expect.unreachable(), ...record } = partRecord(healthy(), { checks: [tls] });
  const { text } = exported({ ...record, ended: { ...ended, interrupted: `stopped by ${CANARY}` } });
  expect(text).not.toContain(CANARY);
  expect(text).toMatch(/"interrupted":"stopped by x\d+"/);
});

it('an export still blames a provider that only the error of a rotation names', () => {
  const { text, hasSameFindings } = exported(stored('provider-down-with-readme'));
  expect(findingsIn(recordOf(eventsOf(text)))).toMatchObject([{ id: 'provider-down' }]);
  expect(hasSameFindings).toBe(true);
});

describe('a custom check', () => {
  it('has its result in the export', () => {
    const own = defineCheck({
      id: 'own-check',
      title: 'every node has our header',
      layer: 'node',
      severity: 'error',
      version: 1,
      notApplicable: () => undefined,
      needs: () => [[]],
      cells: () => [{ check: 'own-check', node: 'n1' }],
      // biome-ignore lint/correctness/useYield: it needs no probe.
      *judge() {
        return fail('unexpected-content', 'n1 lacks our header');
      },
      worstCase: () => ({ requests: 0, completions: 0 }),
    });
    const { planned, ...rest } = recordOf(fixture('0.99.87-healthy.ndjson'));
    if (planned === undefined) throw new Error('Failed to read the fixture: it has no plan.');
    const record = { ...rest, planned: { ...planned, cells: [...planned.cells, { check: 'own-check', node: 'n1' }] } };
    const { text } = exported(record, [...allChecks, own]);
    const { view } = assess(recordOf(eventsOf(text)), allChecks, { now });
    expect(view.cases.at(-1)?.result).toMatchObject({ status: 'fail', reason: 'n1 lacks our header' });
  });
});

describe('an export of a merged record', () => {
  const down = [instead(http({ node: 'aisbf-2' }), unanswered('refused'))];
  const nodeDown = stored('node-down@aisbf-2');
  const oneRoute = ({ started }: RunRecord) => ({ routes: started.cluster.routes.filter(({ model }) => model === 'alpha/chat-model') });
  const cluster = oneRoute(healthy());
  const results = ({ view, document }: Assessment) => ({
    cases: view.cases.map(({ id, result }) => [id, result.status, result.code]),
    findings: document.findings.map(({ id, culprits }) => [id, ...culprits.map(({ level }) => level)]),
  });

  it.each([
    [
      'shards',
      [1, 2].map((index) => partRecord(nodeDown, { cluster: oneRoute(nodeDown), shard: { index, of: 2 } })),
      ['node-unreachable', namedIn('node-down@aisbf-2', 'aisbf-2')],
    ],
    [
      'vantage points',
      [partRecord(healthy(), { cluster, vantage: 'home' }), partRecord(healthy(), { cluster, edits: down, vantage: 'office' })],
      ['vantage-cannot-reach', 'aisbf-2', 'office'],
    ],
    [
      'handshakes',
      ['home', 'office'].map((vantage) => partRecord(stored('node-certificate-expires-soon@aisbf-3'), { checks: [tls], vantage })),
      ['certificate-expires-soon', namedIn('node-certificate-expires-soon@aisbf-3', 'aisbf-3')],
    ],
  ])('of %s has the same results and findings', (_, parts, finding) => {
    const record = mergeRecords(parts);
    const whole = results(assess(record, allChecks, { now }));
    const ticket = exported(record);
    expect(ticket.hasSameFindings).toBe(true);
    expect(whole.findings).toContainEqual(finding);
    expect(results(assess(recordOf(eventsOf(ticket.text)), allChecks, { now }))).toEqual(whole);
  });
});

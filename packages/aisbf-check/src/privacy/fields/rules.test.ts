import { expect, expectTypeOf, test } from 'vitest';
import { aSpec } from '../../../testing/report/specs.js';
import { healthy } from '../../../testing/stored/records.js';
import { filteredEvents, filterFor } from '../../cli/export/filtered-record.js';
import type { Finding } from '../../model/finding.js';
import type { Observation } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import type { RunRecord } from '../../record/events.js';
import { publicFactsOf } from '../public-facts.js';
import { shareableRecord } from '../shareable-record.js';
import { mayShareConditions } from './expect-keys.js';
import { FINDING_FIELDS } from './results.js';
import { DROP, type FieldRules, forExport, forService, KEEP, REWRITE } from './rules.js';

const table = { status: KEEP, url: { service: 'keep', export: 'drop' }, body: REWRITE, cookie: DROP } as const;
const response = { status: 200, url: 'http://10.0.0.3', body: 'Erika', cookie: 'session' };

test('each filter follows its own rules', () => {
  expect(forService(response, table, { body: 'removed' })).toEqual({ status: 200, url: 'http://10.0.0.3', body: 'removed' });
  expect(forExport(response, table, { body: 'removed' })).toEqual({ status: 200, body: 'removed' });
});

test('a new field does not compile without a row, even if it is optional', () => {
  expectTypeOf(FINDING_FIELDS).toExtend<FieldRules<Finding, 'service'>>();
  expectTypeOf(FINDING_FIELDS).not.toExtend<FieldRules<Finding & { readonly note?: string }, 'service'>>();
  // @ts-expect-error The table has no row for `note`.
  expect(forService({ ...response, note: 'Erika' }, table, { body: '' })).not.toHaveProperty('note');
});

test('a field with the rule rewrite does not compile without a replacement, and is never copied', () => {
  // @ts-expect-error `body` has no replacement.
  expect(forService(response, table, {})).not.toHaveProperty('body');
});

test.each([
  { expectation: 'content', isShared: true },
  { expectation: 'step 2 json.version', isShared: true },
  { expectation: 'cleanup 1 headers.etag', isShared: true },
  { expectation: 'contentSchema', isShared: false },
  { expectation: 'keyOfLaterVersion', isShared: false },
])('a service gets the conditions of $expectation: $isShared', ({ expectation, isShared }) => {
  expect(mayShareConditions(expectation, 'service')).toBe(isShared);
  expect(mayShareConditions(expectation, 'export')).toBe(false);
});

const UNKNOWN_FIELD = 'fieldOfLaterVersion';
const withUnknownField = <T extends object>(value: T): T => ({ ...value, [UNKNOWN_FIELD]: 'Erika' });

function probeWithUnknownFields(probe: ProbeRequest): ProbeRequest {
  if (probe.kind === 'bracket') return withUnknownField({ ...probe, stimuli: probe.stimuli.map(withUnknownField) });
  if (probe.kind === 'http' && probe.chat !== undefined) return withUnknownField({ ...probe, chat: withUnknownField(probe.chat) });
  return withUnknownField(probe);
}

function observationWithUnknownFields({ question, outcome, ...others }: Observation): Observation {
  const changed = outcome.kind === 'answered' ? { ...outcome, answer: withUnknownField(outcome.answer) } : outcome;
  return withUnknownField({ ...others, question: probeWithUnknownFields(question), outcome: withUnknownField(changed) });
}

test.each([
  { filter: 'a service', apply: (record: RunRecord) => shareableRecord(record, publicFactsOf(record)) },
  { filter: 'an export', apply: (record: RunRecord) => filteredEvents(record, filterFor(record, new Set())) },
])('$filter gets no field that has no row', ({ apply }) => {
  const { started, planned, observations, ended } = healthy();
  const record = {
    started: withUnknownField({ ...started, cluster: withUnknownField({ ...started.cluster, specs: [aSpec()] }) }),
    ...(planned && { planned: withUnknownField(planned) }),
    observations: observations.map(observationWithUnknownFields),
    ...(ended && { ended: withUnknownField(ended) }),
  };
  expect(observations.map(({ question }) => question.kind)).toEqual(expect.arrayContaining(['http', 'sql', 'redis', 'bracket']));
  const output = JSON.stringify(apply(record));
  expect(output).toContain('aisbf-3');
  expect(output.includes(UNKNOWN_FIELD)).toBe(false);
});

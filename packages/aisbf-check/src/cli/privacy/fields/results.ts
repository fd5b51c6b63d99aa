import type { ChatData } from '../../../engine/chat/chat-result.js';
import type { Finding } from '../../../model/finding.js';
import type { SpecKind, UnmetExpectation } from '../../../model/spec-result.js';
import type { ProbeData, TestResult } from '../../../model/test-result.js';
import { DROP, type FieldRules, KEEP, REWRITE } from './rules.js';

// Each row says whether a field is kept, rewritten or dropped: for another `service` such as Slack, and for an `export` of the run record.
// `KEEP`, `REWRITE` and `DROP` apply to both. `satisfies` makes the compiler demand a row for every field of the type.

/** The result of a test case that involves a request of a user. */
export const RESULT_FIELDS = {
  status: KEEP,
  code: KEEP,
  flaky: KEEP,
  factors: KEEP,
  evidence: REWRITE,
  data: REWRITE,
  reason: REWRITE,
} as const satisfies FieldRules<TestResult>;

/** A service gets only the numbers and the public names in this field, or the kind of an error. An export replaces its unknown words. */
const FILTERED = { service: 'rewrite', export: 'keep' } as const;

/** The `data` of such a result. Any check may add its own fields to it, so a field without a row counts as `FILTERED`. */
export const RESULT_DATA_FIELDS = {
  // These hold one of our own codes, or a key of the cluster file.
  class: KEEP,
  because: KEEP,
  refusal: KEEP,
  by: KEEP,
  meaning: KEEP,
  kind: KEEP,
  unmet: KEEP,
  allow: KEEP,
  declare: KEEP,
  missingSetting: KEEP,
  setting: KEEP,
  trouble: KEEP,
  // These may quote a spec, a request or a response.
  sourceLine: DROP,
  expectedJson: DROP,
  receivedJson: DROP,
  message: { service: 'rewrite', export: 'drop' },
  need: { service: 'rewrite', export: 'drop' },
  file: REWRITE,
  expected: REWRITE,
  received: REWRITE,
  unmetExpectations: REWRITE,
  warnings: REWRITE,
  lastError: FILTERED,
  memberErrors: FILTERED,
  // These hold numbers and names.
  status: FILTERED,
  proxy: FILTERED,
  line: FILTERED,
  column: FILTERED,
  servedRaw: FILTERED,
  servedNode: FILTERED,
  servedProvider: FILTERED,
  provider: FILTERED,
  candidates: FILTERED,
  responders: FILTERED,
  skippedProviders: FILTERED,
  failedOn: FILTERED,
  passedOn: FILTERED,
  latencyMs: FILTERED,
  convergedAfterMs: FILTERED,
  passingMembers: FILTERED,
  failingMembers: FILTERED,
  failedProviders: FILTERED,
} as const satisfies FieldRules<ProbeData & SpecKind['data'] & ChatData>;

/** One item of `data.unmetExpectations`. */
export const UNMET_EXPECTATION_FIELDS = {
  expectation: { service: 'keep', export: 'rewrite' },
  status: KEEP,
  isLate: KEEP,
  // The filters first remove the conditions that `mayShareConditions` does not allow.
  conditions: KEEP,
} as const satisfies FieldRules<UnmetExpectation>;

/** Every sentence of a finding may quote a response. An export holds no findings, because its recipient computes them. */
export const FINDING_FIELDS = {
  id: { service: 'keep' },
  severity: { service: 'keep' },
  symptom: { service: 'keep' },
  layer: { service: 'keep' },
  fix: { service: 'keep' },
  pattern: { service: 'keep' },
  checks: { service: 'keep' },
  failedChecks: { service: 'keep' },
  specs: { service: 'keep' },
  attribution: { service: 'keep' },
  waived: { service: 'keep' },
  changes: { service: 'keep' },
  changesCommand: { service: 'keep' },
  about: { service: 'rewrite' },
  replaces: { service: 'rewrite' },
  culprits: { service: 'rewrite' },
  rivals: { service: 'rewrite' },
  title: { service: 'rewrite' },
  firstCheck: { service: 'rewrite' },
  likely: { service: 'rewrite' },
  acceptLines: { service: 'rewrite' },
  unmet: { service: 'rewrite' },
  evidence: { service: 'rewrite' },
  next: { service: 'rewrite' },
} as const satisfies FieldRules<Finding, 'service'>;

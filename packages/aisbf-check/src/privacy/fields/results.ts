import type { ChatData } from '../../engine/chat/judge-chat.js';
import type { Finding } from '../../model/finding.js';
import type { SpecKind, UnmetExpectation } from '../../model/spec-result.js';
import type { ProbeData, TestResult } from '../../model/test-result.js';
import { DROP, type FieldRules, KEEP, REWRITE } from './rules.js';

// Each row says what becomes of a field before it goes to another `service`, such as Slack, or into an `export` of the run for a ticket.
// `keep` copies it, `rewrite` takes a replacement from the caller, and `drop` leaves it out. `KEEP`, `REWRITE` and `DROP` apply to both.
// `satisfies` demands a row for every field of the type, which is where the fields are explained.
// After these rules, a result in an export passes through a word filter. That replaces every word that is not on its allowlist.

/** The result of a test case that may quote private data, such as that of a spec (a test that a user wrote). */
export const RESULT_FIELDS = {
  status: KEEP,
  code: KEEP,
  flaky: KEEP,
  factors: KEEP,
  evidence: REWRITE,
  data: REWRITE,
  reason: REWRITE,
} as const satisfies FieldRules<TestResult>;

/** The rule for a value that the run observed. It is rewritten for a service, and left to the word filter in an export. */
const OBSERVED_VALUE = { service: 'rewrite', export: 'keep' } as const;

/**
 * The `data` of such a result. For a service, most rewritten fields keep only their numbers and the names that the run knows from
 * elsewhere, such as node ids. Checks may add fields of their own, which are treated like `OBSERVED_VALUE`.
 */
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
  differsOnlyInTime: KEEP,
  forcedCall: KEEP,
  whyUntested: KEEP,
  isOfCommand: KEEP,
  hasValidResponses: KEEP,
  // These may quote a spec, a request or a response.
  sourceLine: DROP,
  expectedJson: DROP,
  receivedJson: DROP,
  otherMismatches: DROP,
  reply: DROP,
  decidingRequest: DROP,
  removedVariables: DROP,
  message: { service: 'rewrite', export: 'drop' },
  need: { service: 'rewrite', export: 'drop' },
  file: REWRITE,
  expected: REWRITE,
  received: REWRITE,
  unmetExpectations: REWRITE,
  warnings: REWRITE,
  // These hold error messages, of which a service gets only the fixed words and the kind of error.
  lastError: OBSERVED_VALUE,
  memberErrors: OBSERVED_VALUE,
  // These hold numbers and names.
  status: OBSERVED_VALUE,
  proxy: OBSERVED_VALUE,
  line: OBSERVED_VALUE,
  column: OBSERVED_VALUE,
  servedRaw: OBSERVED_VALUE,
  servedNode: OBSERVED_VALUE,
  servedProvider: OBSERVED_VALUE,
  provider: OBSERVED_VALUE,
  candidates: OBSERVED_VALUE,
  responders: OBSERVED_VALUE,
  skippedProviders: OBSERVED_VALUE,
  failedOn: OBSERVED_VALUE,
  passedOn: OBSERVED_VALUE,
  latencyMs: OBSERVED_VALUE,
  requestsOfRepeat: OBSERVED_VALUE,
  convergedAfterMs: OBSERVED_VALUE,
  passingMembers: OBSERVED_VALUE,
  failingMembers: OBSERVED_VALUE,
  rightMembers: OBSERVED_VALUE,
  wrongMembers: OBSERVED_VALUE,
  unprovenMembers: OBSERVED_VALUE,
  untestedRoute: OBSERVED_VALUE,
  untestedMembers: OBSERVED_VALUE,
  failedProviders: OBSERVED_VALUE,
} as const satisfies FieldRules<ProbeData & SpecKind['data'] & ChatData>;

/** One item of `data.unmetExpectations`. */
export const UNMET_EXPECTATION_FIELDS = {
  expectation: { service: 'keep', export: 'rewrite' },
  status: KEEP,
  isLate: KEEP,
  // Whether conditions are safe depends on the expectation. So callers omit this field beforehand unless `mayShareConditions` allows it.
  conditions: KEEP,
} as const satisfies FieldRules<UnmetExpectation>;

/** A finding is a diagnosed problem. It has no `export` rules, because the recipient of an export diagnoses the run again. */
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
  // These name suspected components, and such a name may have been read from a private response.
  about: { service: 'rewrite' },
  replaces: { service: 'rewrite' },
  culprits: { service: 'rewrite' },
  rivals: { service: 'rewrite' },
  // These hold sentences, conditions and commands, which may quote a response.
  title: { service: 'rewrite' },
  firstCheck: { service: 'rewrite' },
  likely: { service: 'rewrite' },
  acceptLines: { service: 'rewrite' },
  unmet: { service: 'rewrite' },
  evidence: { service: 'rewrite' },
  next: { service: 'rewrite' },
} as const satisfies FieldRules<Finding, 'service'>;

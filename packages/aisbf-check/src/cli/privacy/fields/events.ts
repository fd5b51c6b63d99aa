import type { Observation } from '../../../model/observation.js';
import type { ContractDecided, Judged, Observed, Planned, Repeated, RunEnded, RunStarted } from '../../../record/events.js';
import { DROP, type FieldRules, KEEP, REWRITE } from './rules.js';

// Each row says whether a field is kept, rewritten or dropped: for another `service` such as Slack, and for an `export` of the run record.
// `KEEP`, `REWRITE` and `DROP` apply to both. `satisfies` makes the compiler demand a row for every field of the type.
// An export writes the fields in the order of these tables.

/** The first event of a record. */
export const STARTED_FIELDS = {
  type: KEEP,
  record: KEEP,
  tool: KEEP,
  at: KEEP,
  seed: KEEP,
  salt: KEEP,
  probes: KEEP,
  specRoutes: KEEP,
  checks: KEEP,
  selection: KEEP,
  quick: KEEP,
  shard: KEEP,
  vantage: KEEP,
  unknownChecks: KEEP,
  rollout: KEEP,
  cluster: REWRITE,
  replayOf: { service: 'keep', export: 'drop' },
  compared: { service: 'keep', export: 'drop' },
} as const satisfies FieldRules<RunStarted>;

/** The event that says which release of AISBF the run expects. */
export const DECIDED_FIELDS = {
  type: KEEP,
  contract: KEEP,
  release: KEEP,
  quirks: KEEP,
  why: KEEP,
} as const satisfies FieldRules<ContractDecided>;

/** The event that lists the test cases (`cells`) of the run. */
export const PLANNED_FIELDS = {
  type: KEEP,
  cells: KEEP,
  leftOut: KEEP,
  sharesChats: KEEP,
  notApplicable: KEEP,
  worstCase: KEEP,
  share: KEEP,
  completionsForAll: { service: 'keep', export: 'drop' },
} as const satisfies FieldRules<Planned>;

/** Only an export writes this event. A service gets the observation without it. */
export const OBSERVED_FIELDS = {
  type: { export: 'keep' },
  observation: { export: 'rewrite' },
} as const satisfies FieldRules<Observed, 'export'>;

/**
 * An observation is one request (`question`) with its outcome. The `service` rules apply to the requests that users wrote. Of a request
 * that this tool wrote, a service gets every field that has a row.
 */
export const OBSERVATION_FIELDS = {
  question: REWRITE,
  outcome: REWRITE,
  attempt: KEEP,
  round: KEEP,
  traceparent: KEEP,
  at: KEEP,
  atMs: KEEP,
  durationMs: KEEP,
  waited: { service: 'keep', export: 'drop' },
  admission: { service: 'keep', export: 'drop' },
  sideProbe: { service: 'keep', export: 'drop' },
  isRepeatAlone: { service: 'keep', export: 'drop' },
  beforeRedaction: DROP,
} as const satisfies FieldRules<Observation>;

/** The event that names the test cases that were run again. */
export const REPEATED_FIELDS = {
  type: KEEP,
  nth: KEEP,
  cells: KEEP,
  unchanged: KEEP,
} as const satisfies FieldRules<Repeated>;

/** A service gets no stored results, because they may quote a response. */
export const JUDGED_FIELDS = {
  type: { export: 'keep' },
  cell: { export: 'keep' },
  verdict: { export: 'rewrite' },
  repeats: { export: 'rewrite' },
  attempts: { export: 'keep' },
} as const satisfies FieldRules<Judged, 'export'>;

/** The last event of a record. */
export const ENDED_FIELDS = {
  type: KEEP,
  at: KEEP,
  durationMs: KEEP,
  spent: KEEP,
  observer: KEEP,
  interrupted: KEEP,
  cutShort: KEEP,
  certain: { service: 'keep', export: 'rewrite' },
  dnsChanges: { service: 'keep', export: 'rewrite' },
  problems: REWRITE,
} as const satisfies FieldRules<RunEnded>;

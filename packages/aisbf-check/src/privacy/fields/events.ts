import type { Observation } from '../../model/observation.js';
import type { ContractDecided, Judged, Observed, Planned, Repeated, RunEnded, RunStarted } from '../../record/events.js';
import { DROP, type FieldRules, KEEP, REWRITE } from './rules.js';

// Each row says what becomes of a field before it goes to another `service`, such as Slack, or into an `export` of the run for a ticket.
// `keep` copies it, `rewrite` takes a replacement from the caller, and `drop` leaves it out. `KEEP`, `REWRITE` and `DROP` apply to both.
// `satisfies` demands a row for every field of the type, which is where the fields are explained.
// A run record is a list of the events below. Not every field that an export drops is private: some are only flags or numbers.

/** The first event. An export writes the fields of each event in the order of its table. */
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
  requiresSpends: KEEP,
  sharesMembers: KEEP,
  savedBy: KEEP,
  unknownChecks: KEEP,
  rollout: KEEP,
  ignoredProxyVariables: { service: 'keep', export: 'drop' },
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

/** The event that lists the test cases (`cells`) of the run. An export renames those of specs beforehand. */
export const PLANNED_FIELDS = {
  type: KEEP,
  cells: KEEP,
  leftOut: KEEP,
  sharesChats: KEEP,
  commandRoutes: KEEP,
  notApplicable: { service: 'keep', export: 'rewrite' },
  worstCase: KEEP,
  share: KEEP,
  completionsForAll: { service: 'keep', export: 'drop' },
} as const satisfies FieldRules<Planned>;

/** The event that wraps an observation in a record file. It has no `service` rules, because a service gets the bare observations. */
export const OBSERVED_FIELDS = {
  type: { export: 'keep' },
  observation: { export: 'rewrite' },
} as const satisfies FieldRules<Observed, 'export'>;

/**
 * An observation is one request (`question`) with its outcome. The `service` rules apply only to private ones, such as the steps of
 * users' specs. For all others, a service gets every field that has a row, whatever its rule.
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
  sideProbe: KEEP,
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

/** The event that stores the result (`verdict`) of a test case. A service never gets it, because a result may quote a response. */
export const JUDGED_FIELDS = {
  type: { export: 'keep' },
  cell: { export: 'keep' },
  verdict: { export: 'rewrite' },
  repeats: { export: 'rewrite' },
  attempts: { export: 'keep' },
} as const satisfies FieldRules<Judged, 'export'>;

/** The last event. `certain` names the findings that stopped the run early, and `dnsChanges` holds addresses. */
export const ENDED_FIELDS = {
  type: KEEP,
  at: KEEP,
  replayExitCode: KEEP,
  durationMs: KEEP,
  spent: KEEP,
  observer: KEEP,
  interrupted: { service: 'keep', export: 'rewrite' },
  cutShort: KEEP,
  paceWait: KEEP,
  certain: { service: 'keep', export: 'rewrite' },
  dnsChanges: { service: 'keep', export: 'rewrite' },
  problems: REWRITE,
} as const satisfies FieldRules<RunEnded>;

import { cloneDeepWith, isPlainObject } from 'es-toolkit';
import type {
  BracketRequest,
  ChatHarm,
  ConvergenceRequest,
  HttpRequest,
  ProbeRequest,
  RedisRequest,
  SqlRequest,
  TlsRequest,
} from '../../../model/probe-request.js';
import type { StepOptions } from '../../../model/step-options.js';
import { DROP, type FieldRules, KEEP, REWRITE, withoutUnknownFields } from './rules.js';

// Each row says whether a field is kept, rewritten or dropped: for another `service` such as Slack, and for an `export` of the run record.
// `KEEP`, `REWRITE` and `DROP` apply to both. `satisfies` makes the compiler demand a row for every field of the type.
// The rules apply to the requests that users wrote, such as the steps of specs. A request of a built-in check (a built-in probe) keeps
// every field that has a row.

export const HTTP_REQUEST_FIELDS = {
  kind: KEEP,
  effect: KEEP,
  factors: KEEP,
  to: KEEP,
  bearer: KEEP,
  method: KEEP,
  jar: KEEP,
  pauseMs: KEEP,
  health: KEEP,
  afterChats: KEEP,
  // The key of a request holds its path.
  key: REWRITE,
  step: REWRITE,
  path: REWRITE,
  body: REWRITE,
  chat: REWRITE,
  isOptional: { service: 'keep', export: 'drop' },
  fresh: { service: 'keep', export: 'drop' },
  rawBody: DROP,
  form: DROP,
  headers: DROP,
  bodyBytes: DROP,
  fromAddress: DROP,
  inTurn: DROP,
  closesRun: DROP,
  needsCache: DROP,
  readsProviderSettings: DROP,
} as const satisfies FieldRules<HttpRequest>;

export const SQL_REQUEST_FIELDS = {
  kind: KEEP,
  effect: KEEP,
  factors: KEEP,
  account: KEEP,
  key: REWRITE,
  step: REWRITE,
  sql: REWRITE,
  params: REWRITE,
  isOptional: { service: 'drop', export: 'keep' },
  fresh: { service: 'drop', export: 'keep' },
  pauseMs: { service: 'drop', export: 'keep' },
  optionalColumns: { service: 'drop', export: 'keep' },
  keptColumns: { service: 'drop', export: 'keep' },
} as const satisfies FieldRules<SqlRequest>;

export const REDIS_REQUEST_FIELDS = {
  kind: KEEP,
  effect: KEEP,
  factors: KEEP,
  key: REWRITE,
  step: REWRITE,
  op: REWRITE,
  isOptional: { service: 'drop', export: 'keep' },
  pauseMs: { service: 'drop', export: 'keep' },
} as const satisfies FieldRules<RedisRequest>;

/** The fields of `step`, which only the request of a spec has. */
export const STEP_OPTION_FIELDS = {
  isFollowUp: KEEP,
  mayFailProvider: KEEP,
  isTimed: { service: 'keep', export: 'drop' },
  lateAfterMs: { service: 'keep', export: 'drop' },
  timeoutMs: KEEP,
  exclusiveTest: DROP,
  sendsFile: DROP,
  markedChat: DROP,
  source: DROP,
  secretCaptures: DROP,
  writes: DROP,
  cleanup: DROP,
} as const satisfies FieldRules<StepOptions>;

/** The fields of `chat`, which says which providers a request may reach. */
export const CHAT_FIELDS = {
  kind: KEEP,
  providers: KEEP,
  sentinel: { service: 'keep', export: 'rewrite' },
  declared: { service: 'keep', export: 'rewrite' },
  isOnSpecRoute: KEEP,
  lateAfterMs: KEEP,
  again: { service: 'rewrite', export: 'drop' },
  confirms: KEEP,
  stream: KEEP,
  mayEndEarly: KEEP,
  isOtherInference: KEEP,
  atOnce: KEEP,
  timesStore: KEEP,
  variant: { service: 'keep', export: 'drop' },
} as const satisfies FieldRules<ChatHarm>;

/** Only built-in checks send the following kinds of probe, and both filters keep them whole. Give them no field with a user's text. */
type KeptWhole<Probe> = Readonly<Record<keyof Probe, typeof KEEP>>;

const COMMON_FIELDS = { kind: KEEP, key: KEEP, effect: KEEP, factors: KEEP, isOptional: KEEP, step: KEEP };

const PROBE_FIELDS = {
  http: HTTP_REQUEST_FIELDS,
  sql: SQL_REQUEST_FIELDS,
  redis: REDIS_REQUEST_FIELDS,
  tls: { ...COMMON_FIELDS, to: KEEP } satisfies KeptWhole<TlsRequest>,
  bracket: {
    ...COMMON_FIELDS,
    setup: KEEP,
    before: KEEP,
    stimuli: KEEP,
    meanwhile: KEEP,
    after: KEEP,
    teardown: KEEP,
  } satisfies KeptWhole<BracketRequest>,
  convergence: {
    ...COMMON_FIELDS,
    setup: KEEP,
    changes: KEEP,
    teardown: KEEP,
    manualTeardown: KEEP,
    afterwards: KEEP,
  } satisfies KeptWhole<ConvergenceRequest>,
};

const isProbe = (value: unknown): value is ProbeRequest => isPlainObject(value) && 'key' in value && 'effect' in value;

/** Removes the fields that have no row from a probe. A `bracket` or `convergence` probe is a sequence of probes, and they lose them too. */
export function withKnownProbeFields(probe: ProbeRequest): ProbeRequest {
  const step = probe.step && { step: withoutUnknownFields(probe.step, STEP_OPTION_FIELDS) };
  const known = { ...withoutUnknownFields(probe, PROBE_FIELDS[probe.kind]), ...step };
  switch (known.kind) {
    case 'http':
      return known.chat === undefined ? known : { ...known, chat: withoutUnknownFields(known.chat, CHAT_FIELDS) };
    case 'bracket':
    case 'convergence':
      return cloneDeepWith(known, (part) => (part !== known && isProbe(part) ? withKnownProbeFields(part) : undefined));
    default:
      return known;
  }
}

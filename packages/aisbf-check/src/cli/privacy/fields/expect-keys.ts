import type { ExpectKey } from '../../../specs/file/read-assertions.js';
import { type Audience, DROP, type FieldRules, ruleOf } from './rules.js';

/** The conditions repeat only what the spec says, such as `contains "30 days"`. An export holds no text of a spec. */
const QUOTES_ONLY_SPEC = { service: 'keep', export: 'drop' } as const;

/**
 * A failed spec records which conditions under each `expect` key were not met. This table says, for each key, whether another `service`
 * such as Slack and an `export` of the run record may get them. Choose `DROP` if the key has no conditions, or if they may quote the
 * response, as those of `schema` name its fields.
 */
const EXPECT_KEY_CONDITIONS = {
  headers: QUOTES_ONLY_SPEC,
  json: QUOTES_ONLY_SPEC,
  body: QUOTES_ONLY_SPEC,
  rows: QUOTES_ONLY_SPEC,
  keys: QUOTES_ONLY_SPEC,
  ttl: QUOTES_ONLY_SPEC,
  content: QUOTES_ONLY_SPEC,
  contentJson: QUOTES_ONLY_SPEC,
  finishReason: QUOTES_ONLY_SPEC,
  status: DROP,
  schema: DROP,
  contentSchema: DROP,
  sameOnAllNodes: DROP,
  toolCall: DROP,
  servedBy: DROP,
  answeredBy: DROP,
  maxLatencyMs: DROP,
  maxFirstTokenMs: DROP,
  maxTokens: DROP,
  refused: DROP,
} as const satisfies FieldRules<Record<ExpectKey, unknown>>;

/** Finds the key in the name of an expectation: `json` in `step 2 json.version`. */
const EXPECT_KEY = /^(?:(?:step|cleanup) \d+ )?(\w+)/;

/**
 * Decides whether the unmet conditions of an expectation may be passed on. A name that begins with no `expect` key never qualifies.
 * @example mayShareConditions('step 2 json.version', 'service') // true
 */
export function mayShareConditions(expectation: string, audience: Audience): boolean {
  const key = EXPECT_KEY.exec(expectation)?.[1] ?? '';
  return ruleOf(EXPECT_KEY_CONDITIONS, key, audience) === 'keep';
}

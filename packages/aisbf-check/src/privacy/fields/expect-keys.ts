import type { ExpectKey } from '../../specs/file/read-assertions.js';
import { type Audience, DROP, type FieldRules, ruleOf } from './rules.js';

/** The rule for conditions that quote only the spec. A service may know what a spec expects, but an export holds no text of a spec. */
const QUOTES_ONLY_SPEC = { service: 'keep', export: 'drop' } as const;

/**
 * A spec (a user's test) that fails records its unmet conditions under each `expect` key, such as `contains "30 days"` under `content`.
 * This table says whether another `service`, such as Slack, and an `export` of the run may get them. `DROP` denies them to both. Choose it
 * if the key has no conditions, or if they may quote the response: those of `schema`, for example, name the response's fields.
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

/** Captures the key in the name of an expectation: `json` in `json.version`, `step 2 json.version` or `cleanup 1 json.version`. */
const EXPECT_KEY = /^(?:(?:step|cleanup) \d+ )?(\w+)/;

/**
 * Decides whether the unmet conditions of an expectation may be passed on. It is false for a key that the table lacks.
 * @example mayShareConditions('step 2 json.version', 'service') // true
 */
export function mayShareConditions(expectation: string, audience: Audience): boolean {
  const key = EXPECT_KEY.exec(expectation)?.[1] ?? '';
  return ruleOf(EXPECT_KEY_CONDITIONS, key, audience) === 'keep';
}

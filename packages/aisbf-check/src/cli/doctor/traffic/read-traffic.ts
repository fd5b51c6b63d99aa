import { uniq } from 'es-toolkit';
import { z } from 'zod';
import { type Judging, observe, observeAll } from '../../../engine/judging.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { Observation, Row } from '../../../model/observation.js';
import type { SqlRequest } from '../../../model/probe-request.js';
import type { ProbeResult } from '../../../model/test-result.js';

/** Only this many of the newest rows are read. Rows older than `MAX_AGE_DAYS` are then ignored. */
export const MAX_USAGE_ROWS = 50_000;
export const MAX_AGE_DAYS = 7;
/** Only this many of the busiest combinations of user and route are returned. */
const MAX_GROUPS = 2_000;

const select = (name: string, sql: string, params: readonly number[] = []): SqlRequest => ({
  kind: 'sql',
  key: `doctor/traffic/${name}`,
  effect: 'read',
  factors: {},
  account: 'read',
  sql,
  params,
});

/** `token_usage` has no index on the time, so the newest rows are taken by id first to avoid a full scan. */
export const USAGE_REQUEST = select(
  'usage',
  `SELECT user_id, provider_id, model_name, rotation_id, autoselect_id, COUNT(*) AS calls
   FROM (SELECT user_id, provider_id, model_name, rotation_id, autoselect_id, timestamp
         FROM token_usage ORDER BY id DESC LIMIT ${MAX_USAGE_ROWS}) AS newest
   WHERE timestamp > NOW() - INTERVAL ${MAX_AGE_DAYS} DAY
   GROUP BY user_id, provider_id, model_name, rotation_id, autoselect_id
   ORDER BY calls DESC LIMIT ${MAX_GROUPS}`,
);

const usageSchema = z.object({
  user_id: z.coerce.number().nullable(),
  provider_id: z.string(),
  model_name: z.string(),
  rotation_id: z.string().nullable(),
  autoselect_id: z.string().nullable(),
  calls: z.coerce.number(),
});

/** A group of `token_usage` rows with the same user and route. Calls with a global token have no user. */
export type Usage = z.infer<typeof usageSchema>;

export interface Caller {
  readonly username: string;
  readonly providers: readonly string[];
  readonly rotations: readonly string[];
  readonly autoselects: readonly string[];
}

export interface Traffic {
  readonly usage: readonly Usage[];
  /** The keys are user ids. A deleted user is missing. */
  readonly callers: ReadonlyMap<number, Caller>;
}

function rowsOf(observation: Observation | undefined): readonly Row[] {
  const outcome = observation?.outcome;
  if (outcome?.kind !== 'answered') return [];
  return outcome.answer.kind === 'sql' ? outcome.answer.rows : [];
}

/** A usage row alone does not show whether its route belongs to the user or is global. */
function* readCallers(userIds: readonly number[]): Judging<Traffic['callers']> {
  if (userIds.length === 0) return new Map();
  const placeholders = userIds.map(() => '?').join(', ');
  const selectOwned = (kind: string) =>
    select(kind, `SELECT user_id, ${kind}_id AS id FROM user_${kind}s WHERE user_id IN (${placeholders})`, userIds);
  const [users, providers, rotations, autoselects] = yield* observeAll([
    select('users', `SELECT id, username FROM users WHERE id IN (${placeholders})`, userIds),
    selectOwned('provider'),
    selectOwned('rotation'),
    selectOwned('autoselect'),
  ]);
  return new Map(
    rowsOf(users).map(({ id, username }) => {
      const idsIn = (table: Observation | undefined) =>
        rowsOf(table)
          .filter((row) => row['user_id'] === id)
          .map((row) => String(row['id']));
      const caller = { providers: idsIn(providers), rotations: idsIn(rotations), autoselects: idsIn(autoselects) };
      return [Number(id), { username: String(username), ...caller }];
    }),
  );
}

export function* readTraffic(): Judging<Traffic | ProbeResult> {
  const observation = yield* observe(USAGE_REQUEST);
  const failure = withoutResponse(USAGE_REQUEST, observation.outcome);
  if (failure !== undefined) return failure;
  const usage = rowsOf(observation)
    .map((row) => usageSchema.safeParse(row).data)
    .filter((row) => row !== undefined);
  const userIds = uniq(usage.map(({ user_id }) => user_id).filter((id) => id !== null));
  const callers = yield* readCallers(userIds);
  return { usage, callers };
}

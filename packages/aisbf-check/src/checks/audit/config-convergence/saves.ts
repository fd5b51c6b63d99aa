import type { CheckContext } from '../../../engine/check.js';
import { end, type Judging, observe } from '../../../engine/judging.js';
import { needMissing } from '../../../engine/results.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { ConvergenceResponse, Observation } from '../../../model/observation.js';
import { skipIfDashboardsBlocked } from '../dashboard-session/closed-dashboards.js';
import { logInToDashboards } from '../dashboard-session/open-dashboards.js';
import { type DashboardUser, leftoversRequest } from './dashboard-user.js';
import { type SaveSeries, saveSeries } from './series.js';

/** The save is tried on at most this many nodes. The node on whose dashboard it is made is called the anchor. */
export const MAX_ANCHORS = 3;

/** Ends the test case if the database cannot be read. */
function* leftoversOf(user: DashboardUser): Judging<readonly string[]> {
  const { question, outcome } = yield* observe(leftoversRequest(user));
  const noResponse = withoutResponse(question, outcome);
  if (noResponse !== undefined) end(noResponse);
  const rows = outcome.kind === 'answered' && outcome.answer.kind === 'sql' ? outcome.answer.rows : [];
  return rows.flatMap(({ id }) => (typeof id === 'string' ? [id] : []));
}

type ChangeOutcome = ConvergenceResponse['changes'][number];

const changesIn = ({ outcome }: Observation): readonly ChangeOutcome[] =>
  outcome.kind === 'answered' && outcome.answer.kind === 'convergence' ? outcome.answer.changes : [];

export const saveOutcomeIn = (observation: Observation): ChangeOutcome | undefined => changesIn(observation)[0];

/** Among the polled targets, only the database has no `node`. */
const databasePolls = (change: ChangeOutcome | undefined): ChangeOutcome['watched'][number] | undefined =>
  change?.watched.find(({ node }) => node === undefined);

export function pollsOfLostRemoval(observation: Observation): ChangeOutcome['watched'][number] | undefined {
  const [, removal] = changesIn(observation);
  const polls = databasePolls(removal);
  return polls !== undefined && polls.shown === undefined ? polls : undefined;
}

const reachedDatabase = (observation: Observation): boolean =>
  databasePolls(saveOutcomeIn(observation))?.shown !== undefined && pollsOfLostRemoval(observation) === undefined;

export interface Saves {
  /** The attempts in which the save or the removal did not reach the declared database. */
  readonly lostAttempts: readonly SaveSeries[];
  /** The attempt in which both changes reached the database. */
  readonly storedAttempt: SaveSeries | undefined;
}

/**
 * Saves and removes a rotation on one node's dashboard after another, until both changes reach the declared database. Ends the test case if
 * no dashboard accepts the login.
 */
export const saveAndRemoveRotation = sharedAcrossCases(
  ({ account }: DashboardUser) => account.id,
  function* (ctx: CheckContext, user): Judging<Saves> {
    const leftovers = yield* leftoversOf(user);
    const logins = yield* logInToDashboards(ctx, user.account);
    if (logins.value.length === 0) {
      const closedResult = yield* skipIfDashboardsBlocked(ctx, user.account);
      end(closedResult ?? needMissing('a session', `no node accepts the login of ${user.account.id}`, logins.evidence));
    }
    const lostAttempts: SaveSeries[] = [];
    for (const anchor of logins.value.slice(0, MAX_ANCHORS)) {
      const series = saveSeries(ctx, user, anchor, leftovers);
      const { request } = series;
      if (reachedDatabase(yield* observe(request))) return { lostAttempts, storedAttempt: series };
      lostAttempts.push(series);
    }
    return { lostAttempts, storedAttempt: undefined };
  },
);

import { isVisitResponse } from '../../../contracts/dashboard.js';
import type { CheckContext } from '../../../engine/check.js';
import { attempt, type Judging, observe } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { sqlResponseOf } from '../../../engine/outcomes.js';
import { toNode } from '../../../engine/probes/http.js';
import { answered } from '../../../engine/responses.js';
import { fail, notApplicable, pass } from '../../../engine/results.js';
import { predatesRevision } from '../../../record/probe-revision.js';
import { logRowQuery, markerOf, mayRequestDashboard, pageRequest, requestAndWaitForRow } from './dashboard-log.js';
import { proveByExistingToken } from './existing-token-proof.js';
import type { DatabaseResult } from './kind.js';

/** The prefix keeps a neighbour named `schema` apart from the check's own parts. */
export const partOfNeighbour = (name: string): string => `neighbour-${name}`;

export const predatesNeighbourTest = (ctx: CheckContext): boolean => predatesRevision(ctx, 10);

/** Returns the names of the neighbours that get a marked request. */
export function testedNeighbours(ctx: CheckContext): readonly string[] {
  if (predatesNeighbourTest(ctx) || !mayRequestDashboard(ctx)) return [];
  return ctx.cluster.neighbours.filter(({ probe }) => probe !== undefined).map(({ name }) => name);
}

export const neighbourOfPart = ({ cluster }: CheckContext, part: string | undefined): string | undefined =>
  cluster.neighbours.find(({ name }) => partOfNeighbour(name) === part)?.name;

/**
 * Decides whether another environment writes to the declared database. A neighbour is not the cluster under test, so a missing result is
 * `not-applicable`, which changes no exit code.
 *
 * @example `staging` serves `GET /dashboard/api/auth-check?aisbf-check=MARKER`, and `dashboard_events` holds the marker: `neighbour-writes-here`.
 */
export function* judgeNeighbour(ctx: CheckContext, name: string): Judging<DatabaseResult> {
  return { ...(yield* lookForRowOf(ctx, name)), factors: { environment: name } };
}

function* lookForRowOf(ctx: CheckContext, name: string): Judging<DatabaseResult> {
  const to = { kind: 'neighbour', name } as const;
  const marker = markerOf(ctx, to, 0);
  const request = pageRequest(ctx, to, marker);
  const page = yield* attempt(answered(request));
  if (page.kind === 'ended' || !isVisitResponse(page.value.view))
    return notApplicable('inconclusive', `${name} did not serve ${ctx.contract.dashboard.openPage}`, [request.key]);
  // AISBF writes the row before it responds. Once the row of a later request has arrived, even a replica has this one.
  const hasLaterRow = yield* doesLaterRowArrive(ctx, marker);
  const lookup = logRowQuery(marker);
  const rows = sqlResponseOf((yield* observe(lookup)).outcome)?.rows;
  const evidence = [request.key, lookup.key];
  if (rows === undefined) return notApplicable('inconclusive', 'the run could not read id and metadata of dashboard_events', evidence);
  if (rows.length > 0)
    return fail('neighbour-writes-here', `a request to ${name} left its log row in the declared database`, evidence, { environment: name });
  if (hasLaterRow) return pass(`a request to ${name} left no log row in the declared database, and one to our node did`, evidence);
  return notApplicable('inconclusive', 'a request to our own node left no log row to compare with', evidence);
}

/** Requests the page from one node. A node that is down or lacks the database's tokens is skipped, because its row would be awaited in vain. */
function* doesLaterRowArrive(ctx: CheckContext, marker: string): Judging<boolean> {
  for (const { id } of probedNodes(ctx.cluster)) {
    const { problem } = yield* proveByExistingToken(ctx, id);
    if (problem?.status === 'fail') continue;
    const control = yield* attempt(requestAndWaitForRow(ctx, toNode(id), `after ${marker}`));
    return control.kind === 'value' && control.value.state === 'logged';
  }
  return false;
}

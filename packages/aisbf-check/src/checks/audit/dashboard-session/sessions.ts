import type { DashboardAccount } from '../../../cluster-file/cluster.js';
import { classifySessionResponse } from '../../../contracts/dashboard.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Attempt, attempt, end, type Judging, observeAll, together } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { sessionRequest } from '../../../engine/probes/dashboard.js';
import { responseUnlessRateLimited } from '../../../engine/response-unless-rate-limited.js';
import { fail, needMissing } from '../../../engine/results.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import { logInToDashboards } from './open-dashboards.js';

/** An anchor is a node that issues a session. That session is presented to all nodes. 3 anchors are enough to find a majority. */
export const MAX_ANCHORS = 3;

/** Ends the test case if the response is neither an acceptance nor a refusal. */
function* accepts(request: HttpRequest): Judging<boolean> {
  const { http, view } = yield* responseUnlessRateLimited(request);
  const { status, headers } = http;
  const sessionState = classifySessionResponse(view, headers['location']);
  if (sessionState !== 'unknown') return sessionState === 'honoured';
  const summary = `${request.path} returned ${status} to a session`;
  // A node responds with a page (200) or a redirect (303). With these statuses, only the body can be wrong (`garbage`).
  return end(
    status === 200 || status === 303
      ? fail('garbage', `${summary} with an unexpected body`, [request.key], { status })
      : fail('unexpected-status', summary, [request.key], { status, expected: 200 }),
  );
}

function* acceptedBy(ctx: CheckContext, node: string, account: DashboardAccount, anchors: readonly string[]): Judging<readonly string[]> {
  // Sends all requests at once. The loop then reads the stored responses.
  yield* observeAll(anchors.map((issuer) => sessionRequest(ctx, node, account, issuer)));
  const accepted: string[] = [];
  for (const issuer of anchors) if (yield* accepts(sessionRequest(ctx, node, account, issuer))) accepted.push(issuer);
  return accepted;
}

export function* acceptsOwnSession(ctx: CheckContext, node: string, account: DashboardAccount): Judging<boolean | undefined> {
  const outcome = yield* attempt(accepts({ ...sessionRequest(ctx, node, account, node), isOptional: true }));
  return outcome.kind === 'value' ? outcome.value : undefined;
}

/** Nodes that accept the same sessions. */
export interface SessionGroup {
  readonly accepted: readonly string[];
  readonly nodes: readonly string[];
}

export interface Sessions {
  readonly anchors: readonly string[];
  /** For each node, the anchors whose sessions it accepts, or the result that explains why this is unknown. */
  readonly accepted: ReadonlyMap<string, Attempt<readonly string[]>>;
  readonly groups: readonly SessionGroup[];
}

function groupsOf(accepted: Sessions['accepted']): readonly SessionGroup[] {
  const groups = new Map<string, { readonly accepted: readonly string[]; readonly nodes: string[] }>();
  for (const [node, outcome] of accepted) {
    if (outcome.kind === 'ended') continue;
    const groupKey = JSON.stringify(outcome.value);
    const group = groups.get(groupKey) ?? { accepted: outcome.value, nodes: [] };
    group.nodes.push(node);
    groups.set(groupKey, group);
  }
  return [...groups.values()];
}

/** Ends the test case if no node accepts the login. */
export const logInAndTrySessions = sharedAcrossCases(
  ({ id }: DashboardAccount) => id,
  function* (ctx: CheckContext, account): Judging<Sessions> {
    const nodesWithLogin = (yield* logInToDashboards(ctx, account)).value;
    if (nodesWithLogin.length === 0) end(needMissing('a session', `no node accepts the login of ${account.id}`));
    const anchors = nodesWithLogin.slice(0, MAX_ANCHORS);
    const outcomes = yield* together(
      probedNodes(ctx.cluster).map(function* ({ id }): Judging<readonly [string, Attempt<readonly string[]>]> {
        return [id, yield* attempt(acceptedBy(ctx, id, account, anchors))];
      }),
    );
    const accepted = new Map(outcomes);
    return { anchors, accepted, groups: groupsOf(accepted) };
  },
);

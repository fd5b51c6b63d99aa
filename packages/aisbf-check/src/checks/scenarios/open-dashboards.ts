import type { DashboardAccount } from '../../cluster-file/cluster.js';
import { classifyLoginResponse } from '../../contracts/dashboard.js';
import type { CheckContext } from '../core/check.js';
import { attempt, type Judging, together } from '../core/judging.js';
import { probedNodes } from '../core/nodes.js';
import { answered } from '../core/responses.js';
import { sharedAcrossCases } from '../core/shared.js';
import { loginRequest } from '../probes/dashboard.js';
import type { Reading } from './endpoint.js';

/**
 * Logs in to the dashboard of every node, once per run and account. Returns the ids of the nodes that accept the account (`value`) and the
 * keys of the login requests (`evidence`).
 */
export const logInToDashboards = sharedAcrossCases(
  ({ id }: DashboardAccount) => id,
  function* (ctx: CheckContext, account): Judging<Reading<readonly string[]>> {
    const nodes = probedNodes(ctx.cluster).map(({ id }) => id);
    const requests = nodes.map((node) => loginRequest(ctx, node, account));
    const responses = yield* together(requests.map((request) => attempt(answered(request))));
    const acceptingNodes = nodes.filter((_, index) => {
      const response = responses[index];
      if (response?.kind !== 'value') return false;
      const { view, http } = response.value;
      return classifyLoginResponse(view, http.headers['location']) === 'logged-in';
    });
    return { value: acceptingNodes, evidence: requests.map(({ key }) => key) };
  },
);

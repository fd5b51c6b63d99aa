import type { DashboardAccount } from '../../../cluster-file/cluster.js';
import { classifyLoginResponse } from '../../../contracts/dashboard.js';
import type { CheckContext } from '../../../engine/check.js';
import type { Reading } from '../../../engine/endpoint.js';
import { attempt, type Judging, together } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { loginRequest } from '../../../engine/probes/dashboard.js';
import { answered } from '../../../engine/responses.js';
import { sharedAcrossCases } from '../../../engine/shared.js';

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

import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';
import { asNobody, getRequest, toNode } from '../probes/http.js';

/** A node that drops every third connection drops 2 of 6 consecutive ones, regardless of other probes in flight. */
const CONNECTIONS = 6;

/** Builds `GET /` requests to a node, each on a new connection. Pooled connections would hide that new connections are dropped. */
export const connectionRequests = (ctx: CheckContext, node: string): readonly HttpRequest[] =>
  Array.from({ length: CONNECTIONS }, (_, index) =>
    getRequest(ctx, {
      to: toNode(node),
      bearer: asNobody,
      path: ctx.contract.endpoints.root.path,
      nth: `connection-${index + 1}`,
      fresh: true,
    }),
  );

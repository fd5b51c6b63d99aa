import { z } from 'zod';
import type { Identity } from '../cluster-file/cluster.js';
import { rootSchema } from '../contracts/schemas.js';
import type { CheckContext } from './check.js';
import { fetchJsonBody, nodeEndpoint } from './endpoint.js';
import { attempt, type Judging, together } from './judging.js';
import { probedNodes } from './nodes.js';
import { asIdentity, getRequest, toNode } from './probes/http.js';

/** The requests that {@link isOrdinaryUser} sends to each node. */
export const ROLE_READS = 2;

const modelsSchema = z.looseObject({ data: z.array(z.looseObject({ source: z.string().optional() })) });

/** Only an administrator's models include the global routes. So a node without such routes does not show the role. */
function* roleOn(ctx: CheckContext, node: string, { id, username = '' }: Identity): Judging<Identity['role']> {
  const request = getRequest(ctx, { to: toNode(node), bearer: asIdentity(id), path: `/api/u/${encodeURIComponent(username)}/models` });
  const models = modelsSchema.safeParse((yield* fetchJsonBody(ctx, request)).value).data?.data;
  if (models === undefined) return undefined;
  if (models.some(({ source }) => source === 'global')) return 'admin';
  const { rotations, autoselect } = rootSchema.parse((yield* nodeEndpoint(ctx, node, 'root')).value);
  return rotations.length + autoselect.length > 0 ? 'user' : undefined;
}

/** True if the user is known to be no administrator. The nodes are asked first, because the cluster file may lack the role, or be wrong. */
export function* isOrdinaryUser(ctx: CheckContext, user: Identity): Judging<boolean> {
  const reads = yield* together(probedNodes(ctx.cluster).map(({ id }) => attempt(roleOn(ctx, id, user))));
  const roles = reads.map((read) => (read.kind === 'value' ? read.value : undefined));
  return !roles.includes('admin') && (roles.includes('user') || user.role === 'user');
}

import type { Identity, Route } from '../../cluster-file/cluster.js';
import type { ModelRef } from '../../contracts/contract.js';
import { denialOf } from '../../contracts/denials.js';
import { responseView } from '../../contracts/http-response.js';
import { rootSchema } from '../../contracts/schemas.js';
import type { HttpResponse } from '../../model/observation.js';
import type { Destination } from '../../model/probe-request.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../check.js';
import { DECLARATIONS } from '../declare.js';
import { nodeEndpoint } from '../endpoint.js';
import { attempt, type Judging, together } from '../judging.js';
import { identityOf, nodesReachedThrough, probedNodes } from '../nodes.js';
import { toNode } from '../probes/http.js';
import { fail, needMissing } from '../results.js';
import type { Chat } from './identity-chat.js';
import { type ChatKind, sendForCompletion } from './judge-chat.js';
import { sendChat } from './send-chat.js';

// AISBF requires the role `admin` for routes that the user does not own.

export interface RootListing {
  has(model: ModelRef): boolean;
}

export function rootListing(json: unknown): RootListing {
  const root = rootSchema.safeParse(json);
  if (!root.success) return { has: () => false };
  const { providers, rotations, autoselect } = root.data;
  const lists: Readonly<Record<string, readonly string[]>> = { provider: providers, rotation: rotations, autoselect };
  return { has: ({ kind, id }) => lists[kind]?.includes(id) ?? false };
}

/**
 * Whether the role may explain a failure. That needs the refusal which AISBF gives to a user who is no administrator and calls a global
 * route. An administrator gets the same refusal for an unknown provider.
 */
export function mayLackRole({ identity, model }: Chat, result: TestResult, response: HttpResponse | undefined): boolean {
  const isOrdinaryUser = identity.kind === 'user' && identity.role !== 'admin';
  const isGlobalRoute = !model.kind.startsWith('user-');
  if (!isOrdinaryUser || !isGlobalRoute || result.code !== 'route-unknown') return false;
  return response !== undefined && denialOf(responseView(response)) === 'role-lacks-admin';
}

function* nodeWithRoute(ctx: CheckContext, nodes: readonly string[], { model }: Chat): Judging<string | undefined> {
  const roots = yield* together(nodes.map((node) => attempt(nodeEndpoint(ctx, node, 'root'))));
  return nodes.find((_, index) => {
    const root = roots[index];
    if (root?.kind !== 'value') return false;
    return rootListing(root.value.value).has(model);
  });
}

function* completesOn(ctx: CheckContext, node: string, chat: Chat): Judging<boolean> {
  const sent = yield* attempt(sendChat(ctx, toNode(node), chat));
  return sent.kind === 'value' && (yield* sendForCompletion(sent.value)) !== undefined;
}

const mayUseGlobalRoutes = ({ kind, role }: Identity): boolean => kind === 'global' || role === 'admin';

function* completesAnywhere(ctx: CheckContext, chat: Chat): Judging<boolean> {
  const completedByNode = yield* together(probedNodes(ctx.cluster).map(({ id }) => completesOn(ctx, id, chat)));
  return completedByNode.includes(true);
}

/** Whether another identity of the route can call it. A user without a declared role may be an administrator, which only a chat shows. */
function* hasOtherCaller(ctx: CheckContext, route: Route, chat: Chat): Judging<boolean> {
  const otherIdentities = route.identities.filter((id) => id !== chat.identity.id).flatMap((id) => identityOf(ctx.cluster, id) ?? []);
  if (otherIdentities.some(mayUseGlobalRoutes)) return true;
  return (yield* together(otherIdentities.map((identity) => completesAnywhere(ctx, { ...chat, identity })))).includes(true);
}

/**
 * Explains a failed chat by a missing role: the global route exists, but every node denies it to this user. Returns undefined if the chat
 * failed for another reason.
 * The test case fails if the route explicitly lists this user, or if no identity of the route can call it. Otherwise it is not evaluated.
 */
export function* explainByMissingRole(
  ctx: CheckContext,
  to: Destination,
  route: Route,
  chat: Chat,
  result: TestResult,
  response: HttpResponse | undefined,
): Judging<TestResult<ChatKind> | undefined> {
  if (!mayLackRole(chat, result, response)) return undefined;
  const node = yield* nodeWithRoute(ctx, nodesReachedThrough(ctx, to), chat);
  if (node === undefined || (yield* completesAnywhere(ctx, chat))) return undefined;
  const { identity, model } = chat;
  const reason = `${identity.id} cannot call ${model.kind} ${model.id}: ${node} has it, but global routes need the role admin`;
  if (route.listsIdentities === true || !(yield* hasOtherCaller(ctx, route, chat))) return fail('role-missing', reason, result.evidence);
  return needMissing(
    'an identity that may use global routes',
    `${reason}; list the callers of ${route.id} under its identities`,
    result.evidence,
    {
      because: 'not-a-caller',
      declare: DECLARATIONS.global.key,
    },
  );
}

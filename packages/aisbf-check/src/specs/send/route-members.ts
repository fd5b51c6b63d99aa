import { uniq } from 'es-toolkit';
import { attempt, end, type Judging, observeAll, together } from '../../checks/core/judging.js';
import { identityOf, nodesBehind } from '../../checks/core/nodes.js';
import { harmKind } from '../../checks/probes/chat.js';
import { toNode } from '../../checks/probes/http.js';
import { controlsFor } from '../../checks/scenarios/controls.js';
import { reachableProviders } from '../../checks/scenarios/disabled-providers.js';
import { type Members, membersOf } from '../../checks/scenarios/members.js';
import type { Identity } from '../../cluster-file/cluster.js';
import type { ModelRef } from '../../contracts/contract.js';
import { Secret } from '../../model/secret.js';
import { NOBODY } from '../../model/spec.js';
import type { StepCall } from '../step-call.js';

/** A caller without a token uses the global paths, as a global identity does. This token is never sent. */
const WITHOUT_TOKEN: Identity = { id: NOBODY, kind: 'global', token: new Secret(NOBODY, '') };

export const callerOf = ({ ctx, identity }: StepCall): Identity => identityOf(ctx.cluster, identity) ?? WITHOUT_TOKEN;

/** The providers behind a route (the model name of a chat). Both lists are undefined if no node behind the target lists the route. */
export interface RouteMembers {
  /** The providers that a chat may reach. The runner must not push them into cooldown. */
  readonly reachable: readonly string[] | undefined;
  /** The providers that the nodes list as receivers of the prompt. */
  readonly listed: readonly string[] | undefined;
}

function* membersOnNode(call: StepCall, node: string, model: ModelRef, isStream: boolean): Judging<readonly [Members, readonly string[]]> {
  const { ctx } = call;
  const members = yield* membersOf(ctx, toNode(node), model, callerOf(call));
  if (harmKind(model) !== 'direct') return [members, yield* reachableProviders(ctx, toNode(node), members)];
  if (isStream) yield* observeAll(yield* controlsFor(ctx, toNode(node), members.members));
  return [members, members.providers];
}

/**
 * Reads the providers of a route, and sends the direct chats (controls) that the runner requires before a rotation, an autoselect or a stream.
 * Ends the test case if the target is a node that does not respond.
 */
export function* routeMembers(call: StepCall, model: ModelRef, isStream: boolean): Judging<RouteMembers> {
  const { ctx, to } = call;
  const attempts = yield* together(nodesBehind(ctx, to).map((node) => attempt(membersOnNode(call, node, model, isStream))));
  const [first] = attempts;
  if (to.kind === 'node' && first?.kind === 'ended' && first.verdict.code === 'no-answer') end(first.verdict);
  const known = attempts.flatMap((listing) => (listing.kind === 'value' ? [listing.value] : []));
  if (known.length === 0) return { reachable: undefined, listed: undefined };
  const reachable = uniq(known.flatMap(([, providers]) => providers));
  if (harmKind(model) === 'direct') return { reachable, listed: [model.id] };
  const listed = uniq(known.flatMap(([members]) => members.listed ?? members.providers));
  return { reachable, listed: listed.length === 0 ? undefined : listed };
}

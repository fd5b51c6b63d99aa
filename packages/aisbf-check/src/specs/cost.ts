import { sumBy } from 'es-toolkit';
import type { Cost } from '../checks/core/check.js';
import { globalIdentities, probedNodes } from '../checks/core/nodes.js';
import { harmKind } from '../checks/probes/chat.js';
import { MAX_MEMBERS } from '../checks/scenarios/chat-cells.js';
import type { SpecStep } from '../model/spec.js';
import { allStepsOf } from './permissions.js';
import { maxPolls } from './poll.js';
import { accountOf } from './send/login.js';
import { reloadAfter } from './send/reload.js';
import { isStoreAction } from './send/store-request.js';
import type { SpecTest } from './step-call.js';
import { stepTargets } from './targets.js';

/** A user's route is tried as a global one and as the user's own. */
const MAX_ROUTE_NAMES = 2;
/** A chat needs the listings of rotations, autoselects and providers, and a request that finds out who may read them. */
const LISTINGS = 4;

/** Returns the most direct chats that one node gets before this step. */
function maxControls({ ctx }: SpecTest, { action }: SpecStep): number {
  const model = action.kind === 'chat' ? ctx.contract.parseModel(action.model) : undefined;
  if (action.kind !== 'chat' || model === undefined || harmKind(model) !== 'direct') return MAX_MEMBERS;
  return action.fields['stream'] === true ? 1 : 0;
}

function costOfStep(test: SpecTest, step: SpecStep): Cost {
  const { ctx, spec, identity, origin } = test;
  if (isStoreAction(step.action)) return { requests: 0, completions: 0 };
  const targets = stepTargets(ctx, step, origin);
  const nodes = probedNodes(ctx.cluster).length;
  const spends = step.effect === 'spends';
  const reachesAllNodes =
    step.expect.some(({ kind }) => kind === 'sameOnAllNodes') || (spends && targets.some(({ kind }) => kind === 'balancer'));
  const places = targets.length + (reachesAllNodes ? nodes : 0);
  const sendings = places * maxPolls(step) * (spec.passes?.attempts ?? 1);
  const logins = accountOf(ctx, step.as ?? identity) === undefined ? 0 : places;
  if (!spends) return { requests: sendings + logins, completions: 0 };
  const completions = sendings * MAX_ROUTE_NAMES + places * maxControls(test, step);
  return { requests: completions + logins + places * (LISTINGS + globalIdentities(ctx.cluster).length), completions };
}

/** Returns the most that a test can send. */
export function maxCost(test: SpecTest): Cost {
  const costs = allStepsOf(test.spec).map((step) => costOfStep(test, step));
  const reloadsAndLogins = (reloadAfter(test)?.nodes.length ?? 0) * ((test.spec.passes?.attempts ?? 1) + 1);
  return {
    requests: sumBy(costs, ({ requests }) => requests) + reloadsAndLogins,
    completions: sumBy(costs, ({ completions }) => completions),
  };
}

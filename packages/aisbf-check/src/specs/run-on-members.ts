import { omit, uniq, uniqBy } from 'es-toolkit';
import type { Member } from '../contracts/contract.js';
import { readCountBeforeChat } from '../engine/chat/chat-cases.js';
import { fetchRouteProviders } from '../engine/chat/members.js';
import type { Cost } from '../engine/check.js';
import type { Judging } from '../engine/judging.js';
import { identityOf } from '../engine/nodes.js';
import { pass } from '../engine/results.js';
import type { ChatAction, Expected, Spec, SpecStep } from '../model/spec.js';
import type { SpecResult } from './call-result.js';
import { allStepsOf } from './permissions.js';
import { runTest } from './run-test.js';
import type { SpecTest } from './step-call.js';

const MAX_COMPARED_MEMBERS = 8;

/** These expectations are about the route, and say nothing about the answer of a provider. */
export const ROUTE_EXPECTATIONS: readonly Expected['kind'][] = ['servedBy', 'answeredBy'];

type ChatStep = SpecStep & { readonly action: ChatAction };

/** Returns the chat of a spec that has no other step. Only such a chat can be sent by itself. */
export function onlyChatOf(spec: Spec): ChatStep | undefined {
  const [step, ...others] = allStepsOf(spec);
  return step?.action.kind === 'chat' && others.length === 0 ? { ...step, action: step.action } : undefined;
}

export function maxCostOnMembers({ ctx, spec }: Pick<SpecTest, 'ctx' | 'spec'>): Cost {
  // A plain chat precedes each stream.
  const completions = MAX_COMPARED_MEMBERS * (onlyChatOf(spec)?.action.fields['stream'] === true ? 2 : 1);
  return { requests: completions + readCountBeforeChat(ctx), completions };
}

function* allowedMembers({ ctx, identity, origin }: SpecTest, { action, as, expect }: ChatStep): Judging<readonly Member[]> {
  const model = ctx.contract.parseModel(action.model);
  const caller = identityOf(ctx.cluster, as ?? identity);
  if (model === undefined || caller === undefined) return [];
  const { members, providers, responders = providers } = yield* fetchRouteProviders(ctx, origin, model, caller);
  const allowLists = [responders, ...expect.flatMap((expected) => (expected.kind === 'servedBy' ? [expected.providers] : []))];
  const allowed = members.filter(({ provider }) => allowLists.every((list) => list.includes(provider)));
  return uniqBy(allowed, (member) => `${member.provider}/${member.model}`).slice(0, MAX_COMPARED_MEMBERS);
}

const stepFor = (step: ChatStep, { provider, model }: Member): SpecStep => ({
  ...omit(step, ['withinMs']),
  action: { ...omit(step.action, ['allowsCache']), model: `${provider}/${model}` },
  expect: step.expect.filter(({ kind }) => !ROUTE_EXPECTATIONS.includes(kind) && kind !== 'sameOnAllNodes'),
});

/** Sends the chat of a failed test once to each member of its route. The result only lists whose answers meet the spec. */
export function* runOnMembers(test: SpecTest): Judging<SpecResult> {
  const step = onlyChatOf(test.spec);
  const passing: string[] = [];
  const failing: string[] = [];
  if (step !== undefined) {
    for (const member of yield* allowedMembers(test, step)) {
      const { status, data } = yield* runTest({ ...test, spec: { ...omit(test.spec, ['passes']), steps: [stepFor(step, member)] } });
      if (status === 'pass') passing.push(member.provider);
      if (status === 'fail' && data.meaning === 'completed') failing.push(member.provider);
    }
  }
  return pass('the members were compared', [], { passingMembers: uniq(passing), failingMembers: uniq(failing) });
}

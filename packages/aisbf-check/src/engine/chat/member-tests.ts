import { uniq } from 'es-toolkit';
import type { Identity } from '../../cluster-file/cluster.js';
import type { ModelRef } from '../../contracts/contract.js';
import { type MemberSettings, memberSettingsIn, providersWithoutModels } from '../../contracts/listings.js';
import { type MemberData, memberName, type WhyUntested } from '../../model/member-result.js';
import type { Destination, Factors } from '../../model/probe-request.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../check.js';
import { readerOf } from '../endpoint.js';
import { afterEverything, attempt, type Judging, together } from '../judging.js';
import { nodesReachedThrough } from '../nodes.js';
import { isNestedRoute, modelName } from '../probes/chat.js';
import { getRequest, toNode } from '../probes/http.js';
import { jsonOf } from '../responses.js';
import { oncePerRun } from '../shared.js';
import { asMemberTest, type MemberChat, type MemberOutcome, testMember } from './member-chat.js';
import { type Turns, type TurnTaker, turnsOnNode } from './turns.js';

/** The rotation or autoselect that a test has called. */
export interface CalledRoute {
  readonly model: ModelRef;
  readonly identity: Identity;
  readonly to: Destination;
}

export interface MemberTest<R extends TestResult> extends CalledRoute, MemberChat<R> {
  /** The nodes that the same spec or route tests on all its targets. They share one chat for each member. */
  readonly nodes: readonly string[];
}

/** Some checks call `afterEverything` several times in a row before they send a probe. */
const QUIET_WAITS = 3;

/** Waits until all other test cases have ended, so that what follows takes nothing from their budget. */
const afterAllOthers = oncePerRun(function* (): Judging<void> {
  for (let [quietWaits, countBefore] = [0, -1]; quietWaits < QUIET_WAITS; ) {
    const count = [...(yield* afterEverything()).all()].length;
    quietWaits = count === countBefore ? quietWaits + 1 : 0;
    countBefore = count;
  }
});

/** The repeat of a test sends only the test's own requests. */
export const testsMembers = ({ legacyMembers, isRepetition, specRound }: CheckContext): boolean =>
  (legacyMembers ?? isRepetition ?? specRound) === undefined;

type NodeTurns = Turns & { readonly node: string };

function* turnsBehind(ctx: CheckContext, { model, identity, to }: CalledRoute): Judging<readonly NodeTurns[]> {
  const nodes = nodesReachedThrough(ctx, to);
  const turns = yield* together(nodes.map((node) => turnsOnNode(ctx, { node, model, identity })));
  const all = turns.map((one, index) => ({ ...one, node: nodes[index] ?? '' }));
  // A node behind the balancer may be down, while the others list the members.
  const listing = all.filter(({ whyUntested }) => whyUntested !== 'not-listed');
  return listing.length > 0 ? listing : all;
}

const untestedData = ({ model }: CalledRoute, whyUntested: WhyUntested, untestedMembers: readonly string[] = []): Partial<MemberData> => ({
  untestedRoute: modelName(model),
  whyUntested,
  untestedMembers,
});

/** Returns the data for a passed test whose chat cannot be sent by itself. It is empty unless members take turns, or may do so. */
export function* untestedTurns(ctx: CheckContext, route: CalledRoute, why: WhyUntested): Judging<Partial<MemberData>> {
  const turns = yield* turnsBehind(ctx, route);
  const reason = turns.some(({ members }) => members.length > 0) ? why : turns.find(({ whyUntested }) => whyUntested)?.whyUntested;
  return reason === undefined ? {} : untestedData(route, reason);
}

/** The listing of all rotations omits the settings of a member, and a member without models. So this reads each rotation. */
function* readRotations(ctx: CheckContext, { node, rotations }: NodeTurns): Judging<readonly unknown[]> {
  if (rotations.length === 0) return [];
  if (ctx.cluster.budget?.requests !== undefined) yield* afterAllOthers(ctx);
  const bearer = yield* readerOf(ctx, node, 'rotations');
  const paths = rotations.map((id) => `${ctx.contract.endpoints.rotations.path}/${encodeURIComponent(id)}`);
  const reads = yield* together(
    paths.map((path) => attempt(jsonOf(ctx, asMemberTest(getRequest(ctx, { to: toNode(node), bearer, path }))))),
  );
  return reads.flatMap((read) => (read.kind === 'value' ? [read.value] : []));
}

function* settingsOf(ctx: CheckContext, turns: NodeTurns, member: TurnTaker): Judging<MemberSettings> {
  const settings = (yield* readRotations(ctx, turns)).map((rotation) => memberSettingsIn(rotation, member));
  // The token limit of the cluster file is part of the chat through the route, so the rotation adds none then.
  const limits = ctx.cluster.limits.maxAnswerTokens === undefined ? settings.flatMap(({ maxTokens }) => maxTokens ?? []) : [];
  return { maxTokens: limits[0], lacksContentFlag: settings.some(({ lacksContentFlag }) => lacksContentFlag) };
}

interface Tested<R> {
  readonly name: string;
  readonly node: string;
  readonly outcome: MemberOutcome<R>;
}

/**
 * Each member is tested on one node, and the members are spread over the nodes, because a node serves one chat at a time.
 * After a wrong reply, each node asks that member itself. That tells a wrong member from a fault of one node.
 */
function* testOnSharedNode<R extends TestResult>(
  ctx: CheckContext,
  test: MemberTest<R>,
  own: NodeTurns,
  member: TurnTaker,
): Judging<Tested<R>> {
  const name = memberName(member);
  const { model, identity, nodes } = test;
  const node = nodes[own.members.indexOf(member) % nodes.length] ?? own.node;
  const there = (yield* turnsOnNode(ctx, { node, model, identity })).members.find((one) => memberName(one) === name && !one.hasFailed);
  const { maxTokens, lacksContentFlag } = yield* settingsOf(ctx, { ...own, node: nodes[0] ?? own.node }, member);
  if (lacksContentFlag) return { name, node, outcome: { kind: 'untested', why: 'content-flag' } };
  const shared = there && { name, node, outcome: yield* testMember(ctx, test, node, { ...there, maxTokens }) };
  if (shared !== undefined && (shared.outcome.kind !== 'wrong' || test.to.kind === 'balancer')) return shared;
  const outcome = yield* testMember(ctx, test, own.node, { ...member, maxTokens });
  const isConclusive = outcome.kind === 'right' || outcome.kind === 'wrong';
  return shared === undefined || isConclusive ? { name, node: own.node, outcome } : shared;
}

function* testEach<R extends TestResult>(
  ctx: CheckContext,
  test: MemberTest<R>,
  turns: readonly NodeTurns[],
): Judging<readonly Tested<R>[]> {
  const byName = new Map<string, { own: NodeTurns; member: TurnTaker }>();
  for (const own of turns) {
    for (const member of own.members) {
      const hasWorkingNode = byName.get(memberName(member))?.member.hasFailed === false;
      if (!hasWorkingNode) byName.set(memberName(member), { own, member });
    }
  }
  if (byName.size === 0) return [];
  yield* afterAllOthers(ctx);
  const tested = yield* together([...byName.values()].map(({ own, member }) => testOnSharedNode(ctx, test, own, member)));
  // One of the members has passed through the route. If all fail without it, they lack its settings, such as a default token limit.
  const areAllListed = turns.every(({ whyUntested }) => whyUntested === undefined);
  const needsRoute = areAllListed && tested.every(({ outcome }) => outcome.kind === 'wrong');
  return needsRoute ? tested.map((one) => ({ ...one, outcome: { kind: 'untested', why: 'all-fail-directly' } })) : tested;
}

function dataOf(tested: readonly Tested<unknown>[]): Partial<MemberData> {
  if (tested.length === 0) return {};
  const namesOf = (kind: MemberOutcome<unknown>['kind']): readonly string[] =>
    tested.filter(({ outcome }) => outcome.kind === kind).map(({ name }) => name);
  const errors = tested.flatMap(({ name, outcome }) => (outcome.kind === 'error' ? [[name, outcome.error] as const] : []));
  const unprovenMembers = [...namesOf('error'), ...namesOf('untested')];
  return {
    rightMembers: namesOf('right'),
    ...(namesOf('wrong').length > 0 && { wrongMembers: namesOf('wrong') }),
    ...(unprovenMembers.length > 0 && { unprovenMembers }),
    ...(errors.length > 0 && { memberErrors: Object.fromEntries(errors) }),
  };
}

function* gapsOf(ctx: CheckContext, test: MemberTest<TestResult>, turns: readonly NodeTurns[], tested: readonly Tested<unknown>[]) {
  const skipped = tested.flatMap(({ name, outcome }) => (outcome.kind === 'untested' ? { name, why: outcome.why } : []));
  const why = skipped[0]?.why ?? turns.find(({ whyUntested }) => whyUntested)?.whyUntested;
  const names = skipped.filter((one) => one.why === why).map(({ name }) => name);
  if (why !== undefined) return untestedData(test, why, names);
  // One node answers for all targets.
  const first = turns.find(({ node }) => node === test.nodes[0]);
  const unlisted = first === undefined ? [] : (yield* readRotations(ctx, first)).flatMap(providersWithoutModels);
  return unlisted.length === 0 ? {} : untestedData(test, 'no-models', unlisted);
}

/** A route's own chat names an inner rotation as its provider. This replaces it with the providers of the members that take turns. */
function factorsWith({ factors }: TestResult, turns: readonly Turns[]): Factors {
  const listed = factors?.candidates?.filter((provider) => !isNestedRoute(provider)) ?? [];
  return { candidates: uniq([...listed, ...turns.flatMap(({ members }) => members.map(({ provider }) => provider))]) };
}

/** Gives a wrong reply through an inner rotation the same providers as that of a member, so that one finding explains both. */
export function* withInnerProviders<R extends TestResult>(ctx: CheckContext, route: CalledRoute, failure: R): Judging<R> {
  if (failure.data['meaning'] !== 'completed' || failure.factors?.candidates?.some(isNestedRoute) !== true) return failure;
  const turns = yield* turnsBehind(ctx, route);
  return turns.some(({ members }) => members.length > 0) ? { ...failure, factors: factorsWith(failure, turns) } : failure;
}

/**
 * Sends the chat of a passed test directly to each member that takes turns. Returns the failure of the first wrong member, or else the
 * passed result with what the members did.
 */
export function* withMemberTests<R extends TestResult>(ctx: CheckContext, declared: MemberTest<R>, passed: R): Judging<R> {
  const selected = declared.nodes.filter((node) => ctx.testedNodes?.has(node));
  const test = selected.length === 0 ? declared : { ...declared, nodes: selected };
  const turns = yield* turnsBehind(ctx, test);
  const tested = yield* testEach(ctx, test, turns);
  for (const { name, node, outcome } of tested) {
    if (outcome.kind !== 'wrong') continue;
    const { result } = outcome;
    const reason = `sent directly to the member ${name} on ${node}: ${result.reason}`;
    return { ...result, reason, data: { ...result.data, ...dataOf(tested) }, factors: factorsWith(passed, turns) };
  }
  return { ...passed, data: { ...passed.data, ...dataOf(tested), ...(yield* gapsOf(ctx, test, turns, tested)) } };
}

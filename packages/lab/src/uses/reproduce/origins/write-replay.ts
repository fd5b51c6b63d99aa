import { difference, groupBy, isEqual, omit, uniq } from 'es-toolkit';
import type { ProviderRule, Replay, ReplayedResponse, Scope, TurnRule } from '../../../components/replay/replay.js';
import { differOnlyInTurn } from '../../../components/replay/request-kind.js';
import { omitUndefined } from '../../../support/omit-undefined.js';
import type { Origins } from './find-origins.js';
import { cycleWithRate, intermittentCycle } from './intermittent.js';
import { keyOfKind } from './node-failures.js';
import { hasFailed, type RandomFailure, type SentRequest } from './sent-request.js';

type RemoveAddresses = (response: ReplayedResponse) => ReplayedResponse;

function providerRules({ outages, balancer }: Origins, removeAddresses: RemoveAddresses): ProviderRule[] {
  const ofNodes = outages.map(({ node, control, response, ...calls }) => {
    const isHidden = balancer.responseFor(node, control) === null;
    return { node, rule: { ...calls, ...(isHidden && { isHidden }), response: removeAddresses(response) } };
  });
  return Object.values(groupBy(ofNodes, ({ rule }) => JSON.stringify(rule))).flatMap((alike) =>
    alike.slice(0, 1).map(({ rule }) => ({ ...rule, nodes: alike.map(({ node }) => node) })),
  );
}

type ScopeRule = TurnRule & { readonly scope: Scope };

/** A scope adds nothing if a later one contains it, and all later ones of its place give the same responses. */
function isRedundant({ scope, ...rule }: ScopeRule, later: readonly ScopeRule[]): boolean {
  const rivals = later.filter((other) => other.scope.node === scope.node && other.scope.method === scope.method);
  const fields = { ...scope, ...(scope.model !== undefined && { isChat: true }) };
  const contains = (other: ScopeRule): boolean => isEqual({ ...fields, ...other.scope }, fields);
  return rivals.some(contains) && rivals.every((other) => isEqual(omit(other, ['scope']), rule));
}

/** @param labPrompts those of the specs that run in the lab. The prompts of other specs stay out of the replay. */
export function writeReplay(
  origins: Origins,
  labPrompts: readonly string[],
  removeAddresses: RemoveAddresses,
  badMembers: readonly ProviderRule[] = [],
): Replay {
  const { direct, balancer } = origins;
  const responses: ReplayedResponse[] = [];
  const indexes = new Map<string, number>();
  function turnOf(response: ReplayedResponse | null | undefined): number | null {
    if (response === undefined || response === null) return null;
    const index = indexes.get(JSON.stringify(response)) ?? responses.push(removeAddresses(response)) - 1;
    indexes.set(JSON.stringify(response), index);
    return index;
  }

  const inLab = [...direct, ...balancer.requests].filter(({ kind }) => kind.contains === undefined || labPrompts.includes(kind.contains));
  const kinds = Object.values(groupBy(inLab, ({ kind }) => keyOfKind(kind)));
  /** Each node begins at another point of the cycle, because failures in a row would start a cooldown. */
  function randomRule({ nodes, rate, example }: RandomFailure, node: string | undefined): TurnRule {
    // A client of the balancer meets the failure on the nodes.
    if (node === undefined) return { turns: [null] };
    const turns = cycleWithRate(rate, nodes.indexOf(node)).map((fails) => (fails ? turnOf(example.failure) : null));
    const replacement = balancer.responseFor(node, example);
    return { turns, ...(replacement !== undefined && { throughBalancer: turnOf(replacement) }) };
  }

  function ruleOf(alike: readonly SentRequest[]): TurnRule {
    const [first] = alike;
    if (first?.random !== undefined) {
      const { turns: laterTurns, ...rule } = randomRule(first.random, first.kind.node);
      return { turns: alike.map(({ failure }) => turnOf(failure)), laterTurns, ...rule };
    }
    const example = alike.find(hasFailed);
    if (example === undefined) return { turns: [null] };
    const turns = alike.map(({ failure }) => turnOf(failure));
    const cycle = alike.every(hasFailed) ? intermittentCycle(example, kinds) : undefined;
    const replacement = example.kind.node === undefined ? undefined : balancer.responseFor(example.kind.node, example);
    return {
      turns: cycle === undefined && uniq(turns).length === 1 ? turns.slice(0, 1) : turns,
      ...omitUndefined({ laterTurns: cycle?.map((fails) => (fails ? turnOf(example.failure) : null)) }),
      ...(replacement !== undefined && { throughBalancer: turnOf(replacement) }),
    };
  }

  const requests = kinds.flatMap((alike) => alike.slice(0, 1).map(({ kind }) => ({ kind, ...ruleOf(alike) })));
  const replayed = requests.filter(({ turns, laterTurns = [] }) => [...turns, ...laterTurns].some((turn) => turn !== null));
  // Without a rule that names its prompt, a spec that passed would take the turns of other chats.
  const passing = labPrompts
    .filter((prompt) => !replayed.some(({ kind }) => kind.contains === prompt))
    .flatMap((prompt) => requests.find(({ kind }) => kind.contains === prompt) ?? []);
  // Without a rule of its own, a turn that passed would get the responses of an earlier one.
  const passingTurns = difference(requests, replayed).filter(({ kind }) =>
    replayed.some((other) => differOnlyInTurn(other.kind, kind) && (other.kind.earlierReplies ?? 0) < (kind.earlierReplies ?? 0)),
  );
  const steadyScopes = origins.scopes
    .map(({ scope, control }) => ({ scope, ...ruleOf([control]) }))
    .filter((rule, index, all) => !isRedundant(rule, all.slice(index + 1)));
  const randomScopes = origins.random.flatMap((random) =>
    random.nodes.flatMap((node) => random.models.map((model) => ({ scope: { node, method: 'POST', model }, ...randomRule(random, node) }))),
  );
  const scopes = [...steadyScopes, ...randomScopes];
  const ofMembers = badMembers
    .filter(({ contains = '' }) => labPrompts.includes(contains))
    .map((rule) => ({ ...rule, response: removeAddresses(rule.response) }));
  const providers = [...providerRules(origins, removeAddresses), ...ofMembers];
  return {
    isAtOrigin: true,
    responses,
    requests: [...replayed, ...passing, ...passingTurns],
    ...(scopes.length > 0 && { scopes }),
    ...(providers.length > 0 && { providers }),
  };
}

import type { Fault } from '../model/lab.js';
import type { LabSpec } from '../topology/spec.js';
import type { FaultDefinition, TargetKind } from './fault-definition.js';
import { rankedProviders } from './helpers/lab-providers.js';
import { type Refusal, splitNodeProviderTarget } from './requirement.js';

const TARGETS_BY_KIND: Readonly<Record<TargetKind, (spec: LabSpec) => readonly string[]>> = {
  node: (spec) => spec.nodes.map(({ id }) => id),
  identity: (spec) => spec.identities.map(({ id }) => id),
  user: (spec) => spec.identities.filter(({ kind }) => kind === 'user').map(({ id }) => id),
  route: (spec) => spec.routes.map(({ id }) => id),
  provider: (spec) => spec.providers.map(({ id }) => id),
  environment: (spec) => [spec.staging.environment],
  'node/provider': (spec) => spec.nodes.flatMap((node) => spec.providers.map((provider) => `${node.id}/${provider.id}`)),
  // A fault that targets a table lists its tables itself.
  table: () => [],
  none: () => [],
};

/** The default identity, route, provider and environment of the default lab, as docs/reference/faults.md lists them. */
const DEFAULT_TARGETS: readonly string[] = ['alice', 'chat-default', 'alpha', 'staging'];

/** Lists the targets at which applications notice a fault best. */
function likelyTargets(kind: TargetKind, spec: LabSpec): readonly string[] {
  if (kind === 'provider' || kind === 'node/provider') return rankedProviders(spec).map(({ id }) => id);
  if (kind !== 'user' && kind !== 'identity') return [];
  return spec.identities.filter(({ scope }) => scope !== 'mcp').map(({ id }) => id);
}

/** The default node is the last one. */
function chooseDefault(kind: TargetKind, targets: readonly string[], spec: LabSpec): string | undefined {
  if (kind === 'node') return targets.at(-1);
  const preferred = [...DEFAULT_TARGETS, ...likelyTargets(kind, spec)];
  const nameIn = (target: string): string => (kind === 'node/provider' ? splitNodeProviderTarget(target).provider : target);
  const name = preferred.find((wanted) => targets.some((target) => nameIn(target) === wanted));
  return targets.findLast((target) => nameIn(target) === name) ?? (kind === 'node/provider' ? targets.at(-1) : targets[0]);
}

function lackOfTargets(kind: TargetKind, { nodes }: LabSpec): Refusal {
  if (kind === 'node') {
    return { why: `it has no target in a lab of ${nodes.length} ${nodes.length === 1 ? 'node' : 'nodes'}`, advice: 'use more nodes' };
  }
  return { why: `the lab has no ${kind === 'node/provider' ? 'provider' : kind} that it applies to`, advice: 'start a lab that has one' };
}

export const UNMET_CONDITION: Refusal = {
  why: 'this lab lacks an identity, route or provider that it needs',
  advice: 'start a lab with all of them',
};

type TargetRules = Pick<FaultDefinition<never>, 'targetKind' | 'possibleTargets' | 'isPossible' | 'requires'>;

/** Returns the functions that say where in a lab a fault can be injected, and why not elsewhere. */
export function targetFunctions(rules: TargetRules): Required<Pick<Fault, 'isPossible' | 'targets' | 'defaultTarget' | 'refusal'>> {
  const { targetKind, requires = [] } = rules;
  const candidates = (spec: LabSpec): readonly string[] => rules.possibleTargets?.(spec) ?? TARGETS_BY_KIND[targetKind](spec);

  function unmetAt(spec: LabSpec, target: string): Refusal | undefined {
    for (const requirement of requires) {
      const refusal = requirement(spec, target);
      if (refusal !== undefined) return refusal;
    }
    return undefined;
  }

  const targets = (spec: LabSpec): readonly string[] => candidates(spec).filter((target) => unmetAt(spec, target) === undefined);

  function refusal(spec: LabSpec, target?: string): Refusal | undefined {
    if (rules.isPossible?.(spec) === false) return UNMET_CONDITION;
    if (target !== undefined && candidates(spec).includes(target)) return unmetAt(spec, target);
    if (targets(spec).length > 0) return undefined;
    if (targetKind === 'none') return unmetAt(spec, '');
    const usualTarget = chooseDefault(targetKind, candidates(spec), spec);
    return usualTarget === undefined ? lackOfTargets(targetKind, spec) : unmetAt(spec, usualTarget);
  }

  return {
    isPossible: (spec) => (rules.isPossible?.(spec) ?? true) && (targetKind !== 'none' || unmetAt(spec, '') === undefined),
    targets,
    defaultTarget: (spec) => chooseDefault(targetKind, targets(spec), spec),
    refusal,
  };
}

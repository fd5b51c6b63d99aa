import { mapValues } from 'es-toolkit';
import type { Fault, TargetedFault } from '../lab.js';
import type { LabSpec } from '../spec/spec.js';
import { type FaultRecord, withCurrentKeys } from './deprecated-keys.js';
import type { FaultContext, FaultDefinition, TargetKind } from './fault-definition.js';
import { type DrawnParameters, drawFromRanges, drawnValue } from './ranges.js';

export type { Fault };

const TARGETS_BY_KIND: Readonly<Record<TargetKind, (spec: LabSpec) => readonly string[]>> = {
  node: (spec) => spec.nodes.map(({ id }) => id),
  identity: (spec) => spec.identities.map(({ id }) => id),
  user: (spec) => spec.identities.filter(({ kind }) => kind === 'user').map(({ id }) => id),
  route: (spec) => spec.routes.map(({ id }) => id),
  provider: (spec) => spec.providers.map(({ id }) => id),
  environment: (spec) => [spec.staging.environment],
  'node/provider': (spec) => spec.nodes.flatMap((node) => spec.providers.map((provider) => joinTarget(node.id, provider.id))),
  // A fault that targets a table lists its tables itself.
  table: () => [],
  none: () => [],
};

/** The default identity, route, provider and environment, as docs/reference/faults.md lists them. The default node is the last one. */
const DEFAULT_TARGETS: readonly string[] = ['alice', 'chat-default', 'alpha', 'staging'];

const joinTarget = (node: string, provider: string): string => `${node}/${provider}`;

/** Splits a target of the form `NODE/PROVIDER`. */
export function splitNodeProviderTarget(pair: string): { readonly node: string; readonly provider: string } {
  const [node = '', provider = ''] = pair.split('/');
  return { node, provider };
}

const hasDefaultProvider = (pair: string): boolean => DEFAULT_TARGETS.includes(splitNodeProviderTarget(pair).provider);

export const isFaultListed = ({ id, like }: Fault, ids: readonly string[]): boolean =>
  ids.some((listed) => listed === id || listed === like);

/** Defines a fault, which `lab.inject` takes in place of an id. */
export function defineFault<State = void>(definition: FaultDefinition<State>): Fault;
/** @deprecated Use the keys of {@link FaultDefinition}. */
export function defineFault<S = undefined>(definition: FaultRecord<S>): Fault;
export function defineFault<State>(given: FaultDefinition<State> | FaultRecord<State>): Fault {
  const definition = withCurrentKeys(given);
  const ranges = mapValues(definition.randomParameters ?? {}, ({ min, max }) => [min, max] as const);
  const targets = (spec: LabSpec): readonly string[] => definition.possibleTargets?.(spec) ?? TARGETS_BY_KIND[definition.targetKind](spec);
  return {
    id: definition.id,
    title: definition.title,
    like: definition.similarToFault,
    released: definition.worksOnRealNodes,
    engine: definition.requiresLabEngine,
    at: definition.targetKind,
    waits: definition.slowToDiagnose === true,
    ranges,
    isPossible: (spec) => definition.isPossible?.(spec) ?? true,
    targets,
    defaultTarget(spec) {
      const possible = targets(spec);
      const { targetKind } = definition;
      if (targetKind === 'node') return possible.at(-1);
      if (targetKind === 'node/provider') return possible.findLast(hasDefaultProvider) ?? possible.at(-1);
      return possible.find((target) => DEFAULT_TARGETS.includes(target)) ?? possible[0];
    },
    expect: (spec, target) => definition.expectedDiagnosis(spec, target),
    on(lab, target, random) {
      const parameterValues = drawFromRanges(ranges, random);
      const context: FaultContext = { lab, target, parameter: (name) => drawnValue(parameterValues, name) };
      return bindFault(definition, context, parameterValues);
    },
  };
}

function bindFault<State>(definition: FaultDefinition<State>, context: FaultContext, parameterValues: DrawnParameters): TargetedFault {
  const { lab, target } = context;
  const editKey = `${definition.id}:${target}`;
  const nodes = (definition.nodesToRestart?.(lab.spec, target) ?? []).map((id) => lab.node(id));
  let state: State | undefined;
  const restart = async (): Promise<void> => {
    await Promise.all(nodes.map((node) => node.restart()));
  };

  async function prepare(): Promise<void> {
    lab.internals.activeFaults.add(fault);
    state = await definition.injectBeforeNodesStart?.(context);
    const { editNodeConfig, editClusterFile } = definition;
    if (editNodeConfig !== undefined) {
      for (const node of nodes) node.setup.put(editKey, (current) => editNodeConfig(current, context, state));
    }
    if (editClusterFile !== undefined) lab.internals.cluster.put(editKey, (current) => editClusterFile(current, context));
  }

  async function finish(): Promise<void> {
    if (definition.injectAndReturnState !== undefined) state = await definition.injectAndReturnState(context);
    await definition.injectAfterNodesStart?.(context, state);
  }

  async function revert(): Promise<void> {
    await definition.revert?.(context, state);
    for (const node of nodes) node.setup.drop(editKey);
    lab.internals.cluster.drop(editKey);
    await restart();
    state = undefined;
    lab.internals.activeFaults.delete(fault);
  }

  const fault: TargetedFault = {
    id: definition.id,
    place: target === '' ? null : target,
    drawn: parameterValues,
    expected: definition.expectedDiagnosis(lab.spec, target),
    touches: nodes.map(({ spec }) => spec.id),
    previewSetup(setup) {
      try {
        return definition.editNodeConfig?.(setup, context, undefined);
      } catch {
        // The edit needs the state of an injection, such as the port of a second database.
        return undefined;
      }
    },
    prepare,
    finish,
    async inject() {
      await prepare();
      await restart();
      await finish();
    },
    async prove() {
      const { isActive, observed } = await definition.proveActive(context, state);
      return { inForce: isActive, seen: observed };
    },
    revert,
    heal: revert,
  };
  return fault;
}

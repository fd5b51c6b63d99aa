import { mapValues, memoize } from 'es-toolkit';
import type { ClusterDocument } from '../generated-files/cluster-document.js';
import type { NodeSetup } from '../generated-files/node-files.js';
import type { Expected, Lab, Proof } from '../model/lab.js';
import type { EngineName } from '../model/lab-options.js';
import { LabUsageError } from '../support/errors.js';
import { omitUndefined } from '../support/omit-undefined.js';
import type { LabSpec } from '../topology/spec.js';
import type { FaultContext, FaultDefinition, TargetKind } from './fault-definition.js';
import type { FaultParameterRanges } from './ranges.js';

interface Site {
  readonly lab: Lab;
  readonly place: string;
  drawn(name: string): number;
}

/** A {@link FaultDefinition} with the keys of earlier versions. */
export interface FaultRecord<S> {
  readonly id: string;
  readonly title: string;
  readonly like?: string;
  readonly released: boolean;
  readonly engine?: EngineName;
  readonly at: TargetKind;
  readonly waits?: true;
  readonly ranges?: FaultParameterRanges;
  isPossible?(spec: LabSpec): boolean;
  targets?(spec: LabSpec): readonly string[];
  nodes?(spec: LabSpec, target: string): readonly string[];
  starting?(context: Site): Promise<S>;
  setup?(setup: NodeSetup, context: Site, state: S | undefined): NodeSetup;
  cluster?(document: ClusterDocument, context: Site): ClusterDocument;
  standing?(context: Site): Promise<S>;
  started?(context: Site, state: S | undefined): Promise<void>;
  undo?(context: Site, state: S | undefined): Promise<void>;
  prove(context: Site, state: S | undefined): Promise<Proof>;
  expect(spec: LabSpec, target: string): Expected;
}

const DEPRECATED_KEY = /^(like|released|engine|at|waits|ranges|targets|nodes|starting|setup|cluster|standing|started|undo|prove|expect)$/;

/** @throws LabUsageError if a definition is half migrated, because its deprecated hooks would never run */
export function withCurrentKeys<S>(definition: FaultDefinition<S> | FaultRecord<S>): FaultDefinition<S> {
  if ('at' in definition && 'prove' in definition) return migrate(definition);
  const deprecated = Object.keys(definition).filter((key) => DEPRECATED_KEY.test(key));
  if (deprecated.length === 0) return definition;
  throw new LabUsageError(
    `Failed to define the fault ${definition.id}: it mixes current keys with deprecated ones (${deprecated.join(', ')}). Please use only the keys of the type FaultDefinition.`,
  );
}

function migrate<S>(record: FaultRecord<S>): FaultDefinition<S> {
  const { starting, setup, cluster, standing } = record;
  // All hooks of one injection get the same object, which a fault may use as a key.
  const siteOf = memoize(({ lab, target, parameter }: FaultContext): Site => ({ lab, place: target, drawn: parameter }));
  const optionalFields = omitUndefined({
    similarToFault: record.like,
    requiresLabEngine: record.engine,
    slowToDiagnose: record.waits,
    isPossible: record.isPossible?.bind(record),
    possibleTargets: record.targets?.bind(record),
    nodesToRestart: record.nodes?.bind(record),
    injectBeforeNodesStart: starting && ((context: FaultContext) => starting.call(record, siteOf(context))),
    editNodeConfig: setup && ((config: NodeSetup, context: FaultContext, state?: S) => setup(config, siteOf(context), state)),
    editClusterFile: cluster && ((clusterFile: ClusterDocument, context: FaultContext) => cluster(clusterFile, siteOf(context))),
    injectAndReturnState: standing && ((context: FaultContext) => standing.call(record, siteOf(context))),
  });
  return {
    id: record.id,
    title: record.title,
    worksOnRealNodes: record.released,
    targetKind: record.at,
    randomParameters: mapValues(record.ranges ?? {}, ([min, max]) => ({ min, max })),
    ...optionalFields,
    injectAfterNodesStart: async (context, state) => record.started?.(siteOf(context), state),
    revert: async (context, state) => record.undo?.(siteOf(context), state),
    async proveActive(context, state) {
      const { inForce, seen } = await record.prove(siteOf(context), state);
      return { isActive: inForce, observed: seen };
    },
    expectedDiagnosis: (labSpec, target) => record.expect(labSpec, target),
  };
}

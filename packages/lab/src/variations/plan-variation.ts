import type { LabPlan, StoreServer } from '../engines/engine.js';
import { isFaultListed } from '../faults/define-fault.js';
import { parseRequest } from '../faults/find-fault.js';
import { allFaults } from '../faults/registry.js';
import type { Lab } from '../model/lab.js';
import type { LabOptions } from '../model/lab-options.js';
import { LabUsageError } from '../support/errors.js';
import { applyVariation } from './apply-variation.js';
import { programPath } from './programs.js';
import { findVariation } from './registry.js';
import type { StoreChoice, Variation } from './variation.js';

export interface PlannedVariation {
  readonly options: LabOptions;
  readonly plan: Pick<LabPlan, 'mysql' | 'redis'>;
  apply(lab: Lab): Promise<unknown>;
}

/** Variations are written for a lab of at least this size, which is also the default. */
const MIN_NODES = 3;

function findConflict({ fakeOnly, excludes = [] }: Variation, options: LabOptions): string | undefined {
  if (options.engine === 'docker' || options.containers !== undefined) return 'it does not work in containers. Please use --engine native';
  if (fakeOnly && options.nodeKind === 'real') return 'it works only on fake nodes. Please use --node-kind fake';
  const hasCustomCluster = options.shape !== undefined;
  if (hasCustomCluster) return "it needs the lab's own cluster. Please omit either --variation or --from";
  if ((options.nodes ?? MIN_NODES) < MIN_NODES) return 'it needs three nodes or more. Please raise --nodes';
  const isExcluded = (faultId: string) => allFaults.some((fault) => fault.id === faultId && isFaultListed(fault, excludes));
  const excludedFault = options.faults?.map(parseRequest).find(({ id }) => isExcluded(id));
  return excludedFault && `it replaces the component that ${excludedFault.id} uses. Please choose another fault`;
}

/** Without a program, the lab uses its default server. */
const toStoreServer = ({ program, args = [] }: StoreChoice = {}): StoreServer => ({ program: program && programPath(program), args });

/**
 * @throws LabUsageError if the variation is unknown or conflicts with the options
 * @throws LabNotStarted if a program that it needs is not installed
 */
export function planVariation(request: NonNullable<LabOptions['variation']>, options: LabOptions): PlannedVariation {
  const { id, seed } = typeof request === 'string' ? { id: request, seed: undefined } : request;
  const variation = findVariation(id);
  const conflict = findConflict(variation, options);
  if (conflict !== undefined) throw new LabUsageError(`Failed to apply ${id}: ${conflict}.`);
  // `programPath` throws if the program is missing.
  for (const program of variation.needs ?? []) programPath(program);
  const { mysql, redis, ...requiredOptions } = variation.ownLab ?? {};
  return {
    options: { ...options, ...requiredOptions, engine: 'native' },
    plan: { mysql: toStoreServer(mysql), redis: toStoreServer(redis) },
    apply: (lab) => applyVariation(lab, variation, seed),
  };
}

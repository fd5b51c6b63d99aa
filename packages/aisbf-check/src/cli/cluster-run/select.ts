import { resolve } from 'node:path';
import { uniq } from 'es-toolkit';
import type { Check } from '../../checks/core/check.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import { didYouMean } from '../../cluster-file/did-you-mean.js';
import type { Contract } from '../../contracts/contract.js';
import { contractFor } from '../../contracts/registry.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { declaredContract } from '../../probe/detect-contract.js';
import { leavesCases } from '../../probe/plan.js';
import type { Narrowed } from '../../record/scope-of-run.js';
import { type RunChecksOptions, selectionOf } from '../../run/run-checks.js';
import { selectedSpecs } from '../../specs/select-specs.js';
import { checksByShortForm } from '../../specs/short-forms.js';
import type { SelectionOptions } from '../options/run-options.js';
import { UsageError } from '../process/exit-codes.js';

/** What a run is narrowed to, as `runChecks` takes it. */
export interface Selected extends Pick<RunChecksOptions, 'skipped' | 'nodes' | 'routes' | 'identities' | 'specs'> {
  readonly checks: readonly Check[];
}

/** Their ids. */
export const idsOf = (things: readonly { readonly id: string }[]): readonly string[] => things.map(({ id }) => id);

function demandKnown(kind: string, wanted: readonly string[] | undefined, known: readonly string[]): void {
  for (const word of wanted ?? []) {
    if (known.includes(word)) continue;
    const choice = known.length === 0 ? 'Please omit it' : `Please choose one of: ${known.join(', ')}`;
    throw new UsageError(`Failed to select the ${kind} ${word}: there is none${didYouMean(word, known)}. ${choice}.`);
  }
}

/** Returns the names of the specs that `--spec` and `--tag` select. */
function specNames(cluster: Cluster, { spec: wanted, tag: tags }: SelectionOptions): readonly string[] | undefined {
  const { specs = [], file: clusterFile } = cluster;
  const known = [...[...checksByShortForm(cluster).keys()].map((name) => ({ name, file: clusterFile })), ...specs];
  const names = wanted?.flatMap((word) => {
    const inFile = known.filter(({ file }) => file !== undefined && resolve(file) === resolve(word)).map(({ name }) => name);
    return inFile.length > 0 ? inFile : [word];
  });
  demandKnown(
    'spec',
    names,
    known.map(({ name }) => name),
  );
  demandKnown('tag', tags, uniq(specs.flatMap((spec) => spec.tags)));
  return selectedSpecs(specs, { specs: names, tags });
}

/** The contracts that the run may come to judge by: one where the file says it, else either. */
export function possibleContracts(cluster: Cluster): readonly Contract[] {
  const declared = declaredContract(cluster);
  if (declared !== undefined) return [declared.contract];
  const ids = cluster.contract === 'auto' ? (['aisbf-0.99', 'playbook'] as const) : [cluster.contract];
  return ids.map((id) => contractFor(id, cluster.release));
}

/** Whether anything is left to judge; asks nothing of anybody. */
function leavesSomething(cluster: Cluster, selected: Selected): boolean {
  const selection = selectionOf(selected);
  return possibleContracts(cluster).some((contract) => leavesCases(selected.checks, { cluster, contract, seed: '' }, selection));
}

const wordsOf = (options: SelectionOptions): string =>
  (['check', 'skip', 'node', 'route', 'identity', 'spec', 'tag'] as const)
    .flatMap((name) => (options[name] === undefined ? [] : [`--${name} ${options[name].join(',')}`]))
    .join(' ');

/**
 * What a command line selects.
 * @throws {UsageError} where it names something that is not there, or leaves nothing to judge
 */
export function select(all: readonly Check[], cluster: Cluster, options: SelectionOptions): Selected {
  demandKnown('check', options.check, idsOf(all));
  demandKnown('check to skip:', options.skip, idsOf(all));
  demandKnown('node', options.node, idsOf(cluster.nodes));
  demandKnown('route', options.route, idsOf(cluster.routes));
  demandKnown('identity', options.identity, idsOf(cluster.identities));
  const isWanted = ({ id }: Check): boolean => (options.check?.includes(id) ?? true) && options.skip?.includes(id) !== true;
  const selected: Selected = {
    checks: all.filter(isWanted),
    skipped: idsOf(all.filter((check) => !isWanted(check))),
    nodes: options.node,
    routes: options.route,
    identities: options.identity,
    specs: specNames(cluster, options),
  };
  const words = wordsOf(options);
  if (words !== '' && !leavesSomething(cluster, selected)) {
    throw new UsageError(
      `Failed to select anything: no test case is left with ${words}. Please use fewer filters, or select checks that cover them.`,
    );
  }
  return selected;
}

/** What a run of this selection is narrowed to, as its record says it. */
export function narrowedBy(selected: Selected, vantage: string | undefined): Narrowed {
  const selection = selectionOf(selected);
  return { ...omitUndefined({ selection, vantage }) };
}

import { resolve, sep } from 'node:path';
import { uniq } from 'es-toolkit';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { Check } from '../../engine/check.js';
import { didYouMean } from '../../model/did-you-mean.js';
import { UsageError } from '../../run/exit-codes.js';
import { selectionOf } from '../../run/run-checks.js';
import { idsOf, possibleContracts, type Selected } from '../../run/selected.js';
import { selectsAnyCase } from '../../runner/plan.js';
import { selectedSpecs } from '../../specs/select-specs.js';
import { checksByShortForm } from '../../specs/short-forms.js';
import type { SelectionOptions } from '../options/run-options.js';
import { assertCommandSelected } from './test-command.js';

function assertNamesExist(kind: string, wanted: readonly string[] | undefined, validNames: readonly string[]): void {
  for (const name of wanted ?? []) {
    if (validNames.includes(name)) continue;
    const choice = validNames.length === 0 ? 'Please omit it' : `Please choose one of ${validNames.join(', ')}`;
    throw new UsageError(`Failed to select the ${kind} ${name}: there is none${didYouMean(name, validNames)}. ${choice}.`);
  }
}

function specNames(cluster: Cluster, { spec: wanted, tag }: SelectionOptions, cwd: string): readonly string[] | undefined {
  const { specs = [] } = cluster;
  // The items under `routes` and `consistency` in the cluster file count as specs too, so `--spec` can select them by name.
  const clusterFileSpecs = [...checksByShortForm(cluster).keys()].map((name) => ({ name, file: cluster.file }));
  const selectableSpecs = [...clusterFileSpecs, ...specs];
  const names = wanted?.flatMap((word) => {
    const inFile = selectableSpecs
      .filter(({ file }) => file !== undefined && resolve(cwd, file) === resolve(cwd, word))
      .map(({ name }) => name);
    if (inFile.length > 0) return inFile;
    if (selectableSpecs.some(({ name }) => name === word)) return [word];
    const inFolder = specs.filter(({ file }) => word !== '' && resolve(cwd, file).startsWith(resolve(cwd, word) + sep));
    return inFolder.length > 0 ? inFolder.map(({ name }) => name) : [word];
  });
  assertNamesExist(
    'spec',
    names,
    selectableSpecs.map(({ name }) => name),
  );
  assertNamesExist('tag', tag, uniq(specs.flatMap((spec) => spec.tags)));
  return selectedSpecs(specs, { specs: names, tags: tag });
}

function leavesTestCases(cluster: Cluster, selected: Selected): boolean {
  const selection = selectionOf(selected);
  return possibleContracts(cluster).some((contract) =>
    selectsAnyCase(selected.checks, { cluster, contract, seed: '', namedChecks: selected.namedChecks }, selection),
  );
}

const describeFilters = (options: SelectionOptions): string =>
  (['check', 'skip', 'node', 'route', 'identity', 'spec', 'tag'] as const)
    .flatMap((name) => (options[name] === undefined ? [] : [`--${name} ${options[name].join(',')}`]))
    .join(' ');

/**
 * Applies the filter options of a command line, such as `--check` and `--node`.
 * @throws {UsageError} if an option names something unknown, or if no test case is left
 */
export function select(checks: readonly Check[], cluster: Cluster, options: SelectionOptions, cwd = process.cwd()): Selected {
  assertNamesExist('check', options.check, idsOf(checks));
  assertNamesExist('check to skip:', options.skip, idsOf(checks));
  assertNamesExist('node', options.node, idsOf(cluster.nodes));
  assertNamesExist('route', options.route, idsOf(cluster.routes));
  assertNamesExist('identity', options.identity, idsOf(cluster.identities));
  const isWanted = ({ id }: Check): boolean => {
    const isIncluded = options.check?.includes(id) ?? true;
    const isSkipped = options.skip?.includes(id) ?? false;
    return isIncluded && !isSkipped;
  };
  const selected: Selected = {
    checks: checks.filter(isWanted),
    skipped: idsOf(checks.filter((check) => !isWanted(check))),
    namedChecks: options.check,
    nodes: options.node,
    routes: options.route,
    identities: options.identity,
    specs: specNames(cluster, options, cwd),
    quick: options.quick,
  };
  const filters = describeFilters(options);
  if (filters !== '') assertCommandSelected(cluster, selected);
  if (filters !== '' && !leavesTestCases(cluster, selected)) {
    throw new UsageError(
      `Failed to select anything: no test is left with ${filters}. Please use fewer filters, or select checks that cover them.`,
    );
  }
  return selected;
}

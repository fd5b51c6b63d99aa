import { uniq } from 'es-toolkit';
import type { Cluster } from '../cluster-file/cluster.js';
import { SPECS_CHECK, type Spec } from '../model/spec.js';
import { checksByShortForm } from './short-forms.js';

export interface SpecFilter {
  readonly specs?: readonly string[] | undefined;
  readonly tags?: readonly string[] | undefined;
}

/** Returns the names of the specs that a filter selects, or undefined if it selects by neither name nor tag. */
export function selectedSpecs(all: readonly Spec[] | undefined, { specs, tags }: SpecFilter): readonly string[] | undefined {
  if (tags === undefined) return specs;
  const tagged = (all ?? []).filter((spec) => spec.tags.some((tag) => tags.includes(tag))).map(({ name }) => name);
  return specs === undefined ? tagged : tagged.filter((name) => specs.includes(name));
}

/** Returns the ids of the checks that run the named specs. A name may also be a short form: an entry of `routes` or `consistency`. */
export function checksOfSpecs(cluster: Cluster | undefined, names: readonly string[]): readonly string[] {
  const checks = uniq(names.flatMap((name) => (cluster && checksByShortForm(cluster).get(name)) ?? SPECS_CHECK));
  // An empty list would select every check.
  return checks.length === 0 ? [SPECS_CHECK] : checks;
}

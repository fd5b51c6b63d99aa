import { uniq } from 'es-toolkit';
import type { Cluster } from '../cluster-file/cluster.js';
import { SPECS_CHECK, type Spec } from '../model/spec.js';
import { CACHE_CHECK, isLoggedChat } from './cached-answer-case.js';
import { checksByShortForm } from './short-forms.js';

export interface SpecFilter {
  readonly specs?: readonly string[] | undefined;
  readonly tags?: readonly string[] | undefined;
}

/** Returns the names of the specs that a filter selects, or undefined if it selects by neither name nor tag. */
export function selectedSpecs(allSpecs: readonly Spec[] | undefined, { specs, tags }: SpecFilter): readonly string[] | undefined {
  if (tags === undefined) return specs;
  const tagged = (allSpecs ?? []).filter((spec) => spec.tags.some((tag) => tags.includes(tag))).map(({ name }) => name);
  return specs === undefined ? tagged : tagged.filter((name) => specs.includes(name));
}

export function checksOfSpecs(cluster: Cluster | undefined, names: readonly string[]): readonly string[] {
  const checksOfName = (name: string): readonly string[] => {
    const shortFormChecks = cluster && checksByShortForm(cluster).get(name);
    return shortFormChecks ?? [SPECS_CHECK];
  };
  const selected = new Set(names);
  // A ticket's request may fail only because of the answer that the cache holds for it.
  const looksIntoCache = cluster?.redis !== undefined && cluster.specs?.some((spec) => selected.has(spec.name) && isLoggedChat(spec));
  const checks = uniq([...names.flatMap(checksOfName), ...(looksIntoCache ? [CACHE_CHECK] : [])]);
  // An empty list would select every check.
  return checks.length === 0 ? [SPECS_CHECK] : checks;
}

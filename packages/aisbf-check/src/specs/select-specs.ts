import type { Spec } from '../model/spec.js';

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

import type { Cluster } from '../../cluster-file/cluster.js';
import type { Spec } from '../../model/spec.js';
import { type Bindings, variablesIn } from './variables.js';

/** The limits apply to all specs of one cluster together, after `each` is expanded. */
export const MAX_SPECS = 20_000;
const MAX_TESTS = 200_000;
const MAX_CHARACTERS = 50_000_000;

/**
 * Estimates the size of a value in characters, as if its variables were filled in. Really filling them in could exhaust the memory.
 * Every value counts as at least 1 character.
 */
function sizeOf(value: unknown, variableSizes?: ReadonlyMap<string, number>): number {
  if (typeof value === 'string') {
    const variables = variableSizes === undefined || variableSizes.size === 0 ? [] : variablesIn(value);
    return variables.reduce((size, name) => size + (variableSizes?.get(name) ?? 0), value.length + 1);
  }
  if (typeof value !== 'object' || value === null) return 1;
  return Object.entries(value).reduce((size, [key, item]) => size + sizeOf(key, variableSizes) + sizeOf(item, variableSizes), 1);
}

function countTests({ identities, on }: Spec, { nodes, entry }: Cluster): number {
  if (on === 'all') return identities.length * (nodes.length + (entry === undefined ? 0 : 1));
  const targetCount = on === 'nodes' ? nodes.length : on.length;
  return identities.length * targetCount;
}

/** Counts the specs of a cluster, their tests and their size, so that loading stops as soon as a limit is exceeded. */
export class SpecLimits {
  private specs = 0;
  private tests = 0;
  private writtenCharacters = 0;
  private loadedCharacters = 0;

  constructor(private readonly cluster: Cluster) {}

  countWritten(template: unknown, bindings: Bindings): void {
    this.specs += 1;
    const variableSizes = new Map([...bindings].map(([name, { value }]) => [name, sizeOf(value)]));
    this.writtenCharacters += sizeOf(template, variableSizes);
  }

  /** Counts a parsed spec, which includes its defaults and the contents of the files that it names. */
  countLoaded(spec: Spec): void {
    this.tests += countTests(spec, this.cluster);
    this.loadedCharacters += sizeOf(spec);
  }

  get exceeded(): string | undefined {
    if (this.specs > MAX_SPECS) return `there are more than the limit of ${MAX_SPECS} specs, with each written out`;
    if (this.tests > MAX_TESTS) return `the specs make more than the limit of ${MAX_TESTS} tests (specs x identities x nodes)`;
    const isTooLarge = Math.max(this.writtenCharacters, this.loadedCharacters) > MAX_CHARACTERS;
    return isTooLarge
      ? `the specs exceed the limit of ${MAX_CHARACTERS / 1e6} MB, with each, aliases and named files written out`
      : undefined;
  }
}

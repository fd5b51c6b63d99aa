import { omit, sortBy, uniq } from 'es-toolkit';
import { mapByKnownKey } from '../judge/result-queries.js';
import type { ComparedResponse, Difference } from './difference.js';
import { outlineRequest } from './outline-request.js';
import { type RequestGroup, type Variant, withOnlySamples } from './request-groups.js';

function isOnlyRelayed({ samples }: Variant): boolean {
  const targets = new Set(samples.map(({ target }) => target));
  const ofBalancer = samples.filter(({ request }) => request.to.kind === 'balancer');
  return ofBalancer.every(({ via }) => via !== undefined && targets.has(via));
}

/** The balancer adds nothing if each of its responses equals that of the node which it named. */
const withoutRelayed = (variants: readonly Variant[]): readonly Variant[] =>
  variants.every(isOnlyRelayed) ? withOnlySamples(variants, ({ via }) => via === undefined) : variants;

/** @param order the position of each node in the cluster file */
export function describeGroup(group: RequestGroup, order: ReadonlyMap<string, number>): Pick<Difference, 'request' | 'responses'> {
  const { first } = group;
  const variants = withoutRelayed(group.variants);
  const positionOf = (name: string): number => order.get(name) ?? order.size;
  const byPosition = (a: string, b: string): number => positionOf(a) - positionOf(b) || a.localeCompare(b, 'en');
  const allSamples = variants.flatMap(({ samples }) => samples);
  const sentTo = mapByKnownKey(allSamples, ({ target }) => target);
  const describe = ({ response, samples, isExpected }: Variant): ComparedResponse => {
    const byTarget = mapByKnownKey(samples, ({ target }) => target);
    const targets = [...byTarget.keys()].toSorted(byPosition).map((name) => {
      const ofTarget = byTarget.get(name) ?? [];
      const via = uniq(ofTarget.flatMap((sample) => sample.via ?? [])).toSorted(byPosition);
      return { name, count: ofTarget.length, of: sentTo.get(name)?.length ?? 0, ...(via.length > 0 && { via }) };
    });
    return { targets, ...(isExpected ? omit(response, ['error']) : response), isExpected };
  };
  const unexpectedFirst = sortBy(variants, [
    ({ isExpected }) => Number(isExpected),
    ({ samples }) => Number(!samples.some(({ isFailure }) => isFailure)),
    ({ samples }) => -samples.length,
  ]);
  return { request: outlineRequest(first.request, first.spec), responses: unexpectedFirst.map(describe) };
}

import { omit, sortBy } from 'es-toolkit';
import { groupedBy, unique } from '../judge/result-queries.js';
import type { ComparedResponse, Difference } from './difference.js';
import { outlineRequest } from './outline-request.js';
import type { RequestGroup, Variant } from './request-groups.js';

/** The balancer adds nothing if each of its responses equals that of the node which it named. */
function withoutRelayed(variants: readonly Variant[]): readonly Variant[] {
  const onlyRelays = variants.every(({ samples }) => {
    const targets = new Set(samples.map(({ target }) => target));
    return samples.every(({ request, via }) => request.to.kind !== 'balancer' || (via !== undefined && targets.has(via)));
  });
  return onlyRelays
    ? variants.map((variant) => ({ ...variant, samples: variant.samples.filter(({ via }) => via === undefined) }))
    : variants;
}

/** @param order the position of each node in the cluster file */
export function describeGroup(group: RequestGroup, order: ReadonlyMap<string, number>): Pick<Difference, 'request' | 'responses'> {
  const { first } = group;
  const variants = withoutRelayed(group.variants);
  const inOrder = (names: readonly string[]): readonly string[] =>
    names.toSorted((a, b) => (order.get(a) ?? order.size) - (order.get(b) ?? order.size) || a.localeCompare(b, 'en'));
  const sentTo = groupedBy(
    variants.flatMap(({ samples }) => samples),
    ({ target }) => target,
  );
  const describe = ({ response, samples, isExpected }: Variant): ComparedResponse => {
    const byTarget = groupedBy(samples, ({ target }) => target);
    const targets = inOrder([...byTarget.keys()]).map((name) => {
      const ofTarget = byTarget.get(name) ?? [];
      const via = inOrder(unique(ofTarget.flatMap((sample) => sample.via ?? [])));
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

import { countBy, omit, sortBy } from 'es-toolkit';
import { groupedBy, unique } from '../judge/result-queries.js';
import type { ComparedResponse, Difference } from './difference.js';
import { outlineRequest } from './outline-request.js';
import type { RequestGroup, Variant } from './request-groups.js';

/** @param order the position of each node in the cluster file */
export function describeGroup(
  { first, variants }: RequestGroup,
  order: ReadonlyMap<string, number>,
): Pick<Difference, 'request' | 'responses'> {
  const inOrder = (names: readonly string[]): readonly string[] =>
    names.toSorted((a, b) => (order.get(a) ?? order.size) - (order.get(b) ?? order.size) || a.localeCompare(b, 'en'));
  const totals = countBy(
    variants.flatMap(({ samples }) => samples),
    ({ target }) => target,
  );
  const describe = ({ response, samples, isExpected }: Variant): ComparedResponse => {
    const byTarget = groupedBy(samples, ({ target }) => target);
    const targets = inOrder([...byTarget.keys()]).map((name) => {
      const ofTarget = byTarget.get(name) ?? [];
      const via = inOrder(unique(ofTarget.flatMap((sample) => sample.via ?? [])));
      return { name, count: ofTarget.length, of: totals[name] ?? 0, ...(via.length > 0 && { via }) };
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

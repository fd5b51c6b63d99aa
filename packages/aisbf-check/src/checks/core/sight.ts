import type { ResponseView } from '../../contracts/contract.js';
import { responseView } from '../../contracts/http-response.js';
import { readResponse } from '../../contracts/reading.js';
import type { Outcome } from '../../model/observation.js';
import type { ResponseCondition, Step } from '../../model/probe-request.js';

const isObject = (value: unknown): value is { readonly [key: string]: unknown } =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const listIn = (json: unknown, key: string): readonly unknown[] | undefined => {
  const list = isObject(json) ? json[key] : undefined;
  return Array.isArray(list) ? list : undefined;
};

function matchesListing(view: ResponseView, sight: ResponseCondition): boolean {
  if (sight.kind !== 'item' || view.status !== 200) return false;
  const list = listIn(view.json, sight.list);
  if (list === undefined) return false;
  const isPresent = list.some((item) => isObject(item) && item[sight.key] === sight.value);
  return isPresent === sight.present;
}

/**
 * Checks a polled response against the condition (`Sight`) that the poll waits for: a rejection, rows, or an item in a list. An unrelated
 * response, such as an error page, shows neither the presence nor the absence of an item.
 */
export function shows(request: Step, outcome: Outcome, sight: ResponseCondition): boolean {
  if (outcome.kind !== 'answered') return false;
  if (sight.kind === 'refusal') return readResponse(request, outcome).refusal === sight.refusal;
  const response = outcome.answer;
  if (response.kind === 'sql') return sight.kind === 'rows' && response.rows.length > 0 === sight.present;
  return response.kind === 'http' && matchesListing(responseView(response), sight);
}

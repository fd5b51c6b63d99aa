import type { ResponseView } from '../contracts/contract.js';
import { responseView } from '../contracts/http-response.js';
import { interpretResponse } from '../contracts/reading.js';
import { isMap } from '../model/json-value.js';
import type { Outcome } from '../model/observation.js';
import type { ResponseCondition, Step } from '../model/probe-request.js';

const listIn = (json: unknown, key: string): readonly unknown[] | undefined => {
  const list = isMap(json) ? json[key] : undefined;
  return Array.isArray(list) ? list : undefined;
};

function matchesListing(view: ResponseView, condition: ResponseCondition): boolean {
  if (condition.kind !== 'item' || view.status !== 200) return false;
  const list = listIn(view.json, condition.list);
  if (list === undefined) return false;
  const isPresent = list.some((item) => isMap(item) && item[condition.key] === condition.value);
  return isPresent === condition.present;
}

/** An unrelated response, such as an error page, shows neither the presence nor the absence of an item. */
export function meetsResponseCondition(request: Step, outcome: Outcome, condition: ResponseCondition): boolean {
  if (outcome.kind !== 'answered') return false;
  if (condition.kind === 'refusal') return interpretResponse(request, outcome).refusal === condition.refusal;
  const response = outcome.answer;
  if (response.kind === 'sql') {
    const hasRows = response.rows.length > 0;
    return condition.kind === 'rows' && hasRows === condition.present;
  }
  return response.kind === 'http' && matchesListing(responseView(response), condition);
}

import { mapValues, omit } from 'es-toolkit';
import { innermostMessage } from '../contracts/error-message.js';
import { warningsIn } from '../diagnose/specs/unclear-specs.js';
import { isJsonList, isJsonObject } from '../model/json-value.js';
import type { Json, ResultData, TestResult } from '../model/test-result.js';
import { mayShareConditions } from './fields/expect-keys.js';
import { RESULT_DATA_FIELDS, UNMET_EXPECTATION_FIELDS } from './fields/results.js';
import { forService, ruleOf } from './fields/rules.js';
import { nameOrRemoved, type PublicFacts } from './public-facts.js';
import { shareableWarning } from './shareable-cluster.js';
import { shareableError } from './shareable-error.js';

/**
 * Keeps numbers, which are counts, sizes and times. A text or a property stays only if it is a public name, such as the id of a node.
 * @example `{ n1: [200, 'No, Erika'], Erika: 1 }` becomes `{ n1: [200, '[text removed]'] }`.
 */
function onlyNumbersAndNames(value: Json, facts: PublicFacts): Json {
  if (typeof value === 'string') return nameOrRemoved(value, facts);
  if (isJsonList(value)) return value.map((item) => onlyNumbersAndNames(item, facts));
  if (!isJsonObject(value)) return value;
  const publicEntries = Object.entries(value).filter(([key]) => facts.isPublicName(key));
  return Object.fromEntries(publicEntries.map(([key, item]) => [key, onlyNumbersAndNames(item, facts)]));
}

/** Keeps or drops each field as `RESULT_DATA_FIELDS` says. A field with `rewrite` or without a rule keeps only numbers and names. */
function applyFieldRules(data: ResultData, facts: PublicFacts): ResultData {
  const filtered: Record<string, Json> = {};
  for (const [field, value] of Object.entries(data)) {
    const rule = ruleOf(RESULT_DATA_FIELDS, field, 'service');
    if (value === undefined || rule === 'drop') continue;
    filtered[field] = rule === 'keep' ? value : onlyNumbersAndNames(value, facts);
  }
  return filtered;
}

/**
 * An expectation that a spec (a user's test) missed loses its conditions if they may quote the response.
 * @example `{ expectation: 'content', conditions: ['contains "30 days"'] }` stays whole, because it quotes only the spec.
 */
function shareableUnmetExpectation(unmet: Readonly<Record<string, Json>>): Json {
  const hasSafeConditions = mayShareConditions(String(unmet['expectation']), 'service');
  return forService(hasSafeConditions ? unmet : omit(unmet, ['conditions']), UNMET_EXPECTATION_FIELDS);
}

/**
 * Returns the structured data of a result without the texts of the users' requests and responses, for another service such as Slack.
 * The diagnosis reads warnings, errors and unmet expectations, so each of those has a filter of its own that keeps its form.
 */
export function shareableData(result: TestResult, facts: PublicFacts): ResultData {
  const { lastError, memberErrors, unmetExpectations } = result.data;
  const otherFields = omit(result.data, ['warnings', 'lastError', 'memberErrors', 'unmetExpectations']);
  const warnings = warningsIn(result).map(shareableWarning);
  // `lastError` is a node's raw error. `memberErrors` has a sentence for each provider of a route, so an error object in it is unwrapped.
  const shareableSentence = (error: Json): string => innermostMessage(shareableError(String(error), facts));
  return {
    ...applyFieldRules(otherFields, facts),
    ...(warnings.length > 0 && { warnings }),
    ...(typeof lastError === 'string' && { lastError: shareableError(lastError, facts) }),
    ...(isJsonObject(memberErrors) && { memberErrors: mapValues(memberErrors, shareableSentence) }),
    ...(isJsonList(unmetExpectations) && { unmetExpectations: unmetExpectations.filter(isJsonObject).map(shareableUnmetExpectation) }),
  };
}

/** AISBF's loader does not look into the members of a rotation. These functions treat their values as Python does in a chat. */
import { isList, isObject, type Json, type JsonObject } from '../json.js';

export const isTruthy = (value: Json | undefined): boolean =>
  typeof value === 'object' && value !== null ? Object.keys(value).length > 0 : Boolean(value);

const isNumber = (value: Json | undefined): value is number | boolean => typeof value === 'number' || typeof value === 'boolean';

/** Returns `(value or '')` for a value on which the release calls `strip`. */
export function textOrBlank(value: Json | undefined): string {
  if (typeof value === 'string') return value;
  if (isTruthy(value)) throw new TypeError("object has no attribute 'strip'");
  return '';
}

/** Returns a member's own models. It has none if `models` is missing or empty in any way. */
export function modelsOfMember(models: Json | undefined): readonly JsonObject[] {
  if (!isTruthy(models)) return [];
  if (isList(models) && models.every(isObject)) return models;
  throw new TypeError("object has no attribute 'get'");
}

/** Python orders numbers among numbers and texts among texts, so that "5" outranks "10". */
export function compareWeights(left: Json, right: Json): number {
  if (isNumber(left) && isNumber(right)) return Number(left) - Number(right);
  const areAlike = (typeof left === 'string' && typeof right === 'string') || (isList(left) && isList(right));
  if (!areAlike) throw new TypeError("'<' not supported between the weights");
  return Number(String(left) > String(right)) - Number(String(left) < String(right));
}

/** @throws if a limit of the model is no number. The release then counts the attempt as a failure of the provider. */
export function assertUsableLimits({ rate_limit = null, max_request_tokens }: JsonObject): void {
  const isUsable = (rate_limit === null || isNumber(rate_limit)) && (isNumber(max_request_tokens) || !isTruthy(max_request_tokens));
  if (!isUsable) throw new TypeError("'>' not supported between a number and a limit of the model");
}

import get from 'es-toolkit/compat/get';
import { isJsonList, isJsonObject } from '../../model/json-value.js';
import type { JsonSchema } from '../../model/spec.js';
import type { Json } from '../../model/test-result.js';
import { keysOfPointer } from '../file/schema-references.js';
import { type Evaluation, metWithWarning } from './mismatch.js';

// `schema` and `json` read the whole completion, but are easily taken for tests of the model's reply inside it.

type Fields = Readonly<Record<string, Json>>;

/** Unlike `id` or `model`, these are unlikely in a reply. */
const TYPICAL_FIELDS = ['choices', 'usage', 'system_fingerprint', 'service_tier'];
const OTHER_FIELDS = ['id', 'object', 'created', 'model', 'error', 'detail'];
const TESTS_NO_FIELD = ['type', 'title', 'description', '$schema', '$id', '$defs'];

const isCompletion = (body: Json): body is Fields => isJsonObject(body) && isJsonList(body['choices']);

const isForeignTo = (completion: Fields, name: string): boolean =>
  !Object.hasOwn(completion, name) && ![...TYPICAL_FIELDS, ...OTHER_FIELDS].includes(name) && !name.startsWith('aisbf_');

/** Returns the schema, and the schemas that it applies to the same value. */
function partsOf(root: Fields): readonly Fields[] {
  const parts = new Set([root]);
  for (const { allOf, anyOf, oneOf, $ref } of parts) {
    const referenced: Json | undefined = typeof $ref === 'string' ? get(root, keysOfPointer($ref)) : undefined;
    for (const part of [allOf, anyOf, oneOf, referenced].flat()) if (isJsonObject(part)) parts.add(part);
  }
  return [...parts];
}

function fieldsNamedIn({ properties, required }: Fields): readonly string[] {
  const allowed = isJsonObject(properties) ? Object.keys(properties).filter((name) => properties[name] !== false) : [];
  return [...allowed, ...(isJsonList(required) ? required.map(String) : [])];
}

const describesNoMap = ({ type, items, pattern, enum: choices }: Fields): boolean =>
  type === undefined ? (items ?? pattern ?? choices) !== undefined : ![type].flat().includes('object');

function describesReply(schema: Fields, completion: Fields): boolean {
  const parts = partsOf(schema);
  const names = parts.flatMap(fieldsNamedIn);
  if (names.some((name) => TYPICAL_FIELDS.includes(name)) || (names.includes('object') && names.includes('model'))) return false;
  if (names.length > 0) return names.some((name) => isForeignTo(completion, name));
  const demandsOnlyJson = 'type' in schema && Object.keys(schema).every((keyword) => TESTS_NO_FIELD.includes(keyword));
  return demandsOnlyJson || parts.some(describesNoMap);
}

function withAdvice(evaluation: Evaluation, written: string, meant: string): Evaluation {
  const advice = `${written} tests the whole response, with its choices and usage; for the model's reply, write ${meant}`;
  if (evaluation.kind === 'undecided') return evaluation;
  if (evaluation.kind === 'mismatch') return { ...evaluation, received: `${evaluation.received}; ${advice}` };
  return metWithWarning(evaluation.warning === undefined ? advice : `${advice}. Otherwise, ${evaluation.warning}`);
}

export const withAdviceOnSchema = (evaluation: Evaluation, schema: JsonSchema, body: Json): Evaluation =>
  isCompletion(body) && isJsonObject(schema) && describesReply(schema, body)
    ? withAdvice(evaluation, 'schema', 'contentSchema')
    : evaluation;

export function withAdviceOnExpression(evaluation: Evaluation, expression: string, body: Json): Evaluation {
  const [field] = /^\w+(?=$|[.[])/.exec(expression) ?? [];
  const missesField = evaluation.kind === 'mismatch' && isCompletion(body) && field !== undefined && isForeignTo(body, field);
  return missesField ? withAdvice(evaluation, 'json', 'contentJson') : evaluation;
}

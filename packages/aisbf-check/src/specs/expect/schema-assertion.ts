import { missingField } from '../../engine/missing-fields.js';
import { isJsonList, isJsonObject } from '../../model/json-value.js';
import type { JsonSchema } from '../../model/spec.js';
import type { Json } from '../../model/test-result.js';
import { compileJsonSchema, describeViolation, violatedRule } from '../json-schema.js';
import { type Evaluation, metWithWarning, mismatch, withConditions } from './mismatch.js';
import { lengthOf, mapTexts, quote, typeNameOf } from './values.js';

/** JSON Schema ignores a property that the value lacks, and the keywords of maps if the value is no map. */
function ignoredPartOf(schema: Json | undefined, values: readonly Json[]): string | undefined {
  const [first] = values;
  if (!isJsonObject(schema) || first === undefined) return undefined;
  const { properties, required, items, type } = schema;
  const maps = values.filter(isJsonObject);
  const describesFields = (properties ?? required) !== undefined;
  if (describesFields && maps.length === 0 && type === undefined)
    return `the schema describes fields, which it ignores for ${typeNameOf(first)}; add type: object`;
  if (!isJsonObject(properties)) return ignoredPartOf(items, values.filter(isJsonList).flat());
  const unnamedFields = [...new Set(maps.flatMap(Object.keys))].filter((name) => !Object.hasOwn(properties, name));
  const ignoredParts = Object.entries(properties).map(([name, inner]) => {
    const found = maps.map((map) => map[name]).filter((value) => value !== undefined);
    if (found.length > 0) return ignoredPartOf(inner, found);
    const { text, isMisspelt } = missingField(name, unnamedFields);
    return isMisspelt ? `the schema finds ${text}; correct the name, or list both under properties` : undefined;
  });
  return ignoredParts.find(Boolean);
}

/** @param label names the value in the message, such as `a body` */
export function evaluateSchema(label: string, value: Json, schema: JsonSchema): Evaluation {
  const validate = compileJsonSchema(schema);
  const violations = validate(mapTexts(value, (text) => text.normalize()));
  const [violation] = violations;
  if (schema === true || lengthOf(schema) === 0)
    return metWithWarning('the schema is empty, so it accepts everything; add type or required');
  if (violation === undefined) return metWithWarning(ignoredPartOf(schema, [value]));
  return withConditions(
    mismatch(`${label} that fits the schema`, `${quote(value)} (${describeViolation(violation)})`),
    violations.map(violatedRule),
  );
}

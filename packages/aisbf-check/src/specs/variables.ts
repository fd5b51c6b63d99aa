import { escapeRegExp, mapValues } from 'es-toolkit';
import { isJsonList, isJsonObject } from '../model/json-value.js';
import type { Matcher } from '../model/spec.js';
import type { Json } from '../model/test-result.js';

// To prevent injection, each function escapes the values for their context: a path, a header, a JMESPath expression, SQL and so on.

export type Variables = Readonly<Record<string, Json>>;

export const VARIABLE = /\{\{\s*([A-Za-z_]\w*)\s*\}\}/g;
const ONLY_A_VARIABLE = new RegExp(`^${VARIABLE.source}$`);

export const valueIn = (variables: Variables, name: string): Json | undefined =>
  Object.hasOwn(variables, name) ? variables[name] : undefined;

export const asText = (value: Json): string => (typeof value === 'string' ? value.toWellFormed() : JSON.stringify(value));

export const variablesIn = (value: unknown): readonly string[] =>
  [...JSON.stringify(value).matchAll(VARIABLE)].map(([, name = '']) => name);

/** An unknown variable stays as it is. */
export function fillText(
  template: string,
  variables: Variables,
  encode: (text: string, offset: number) => string = (text) => text,
): string {
  return template.replace(VARIABLE, (placeholder, name: string, offset: number) => {
    const value = valueIn(variables, name);
    return value === undefined ? placeholder : encode(asText(value), offset);
  });
}

/** A string that consists of one variable takes the type of its value, so a captured number stays a number. */
export function fillJson(template: Json, variables: Variables): Json {
  if (typeof template === 'string') {
    const name = ONLY_A_VARIABLE.exec(template)?.[1] ?? '';
    const typedValue = valueIn(variables, name);
    return typedValue ?? fillText(template, variables);
  }
  if (isJsonList(template)) return template.map((item) => fillJson(item, variables));
  if (!isJsonObject(template)) return template;
  return Object.fromEntries(Object.entries(template).map(([key, value]) => [fillText(key, variables), fillJson(value, variables)]));
}

/** Encodes a value as one segment of a path. `.` and `..` are encoded too, because they would move the request to another path. */
const pathSegment = (text: string): string => (/^\.\.?$/.test(text) ? text.replaceAll('.', '%2E') : encodeURIComponent(text));

/** Spaces, non-ASCII characters and `#` in the path's own text are percent-encoded too. */
export const fillPath = (template: string, variables: Variables): string =>
  fillText(template.toWellFormed(), variables, pathSegment).replace(/[^\x21-\x7e]|#/gu, encodeURIComponent);

/** Everything but printable ASCII is percent-encoded, because a line break would begin another header. */
const headerText = (text: string): string => text.replace(/[^\x20-\x7e]/gu, encodeURIComponent);

export const fillHeader = (template: string, variables: Variables): string => headerText(fillText(template.toWellFormed(), variables));

/** Encodes only the values of variables, because the rest may be the bytes that an application sends. */
export const fillChatHeader = (template: string, variables: Variables): string => fillText(template, variables, headerText);

export const fillTexts = (templates: Readonly<Record<string, string>>, variables: Variables): Record<string, string> =>
  mapValues(templates, (template) => fillText(template, variables));

/** Matches text in single quotes, double quotes or backticks, with backslash escapes. */
const QUOTED_IN_JMESPATH = /'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|`(?:[^`\\]|\\.)*`/g;

/**
 * Fills in a JMESPath expression. Inside quotes, a value is escaped for those quotes. Outside quotes, an integer is inserted as it is,
 * and any other value becomes a quoted field name.
 */
export function fillExpression(template: string, variables: Variables): string {
  const quoted = [...template.matchAll(QUOTED_IN_JMESPATH)];
  return fillText(template, variables, (text, offset) => {
    const enclosing = quoted.find((match) => match.index < offset && offset < match.index + match[0].length);
    const quote = enclosing?.[0].charAt(0);
    if (quote === undefined) return /^-?\d+$/.test(text) ? text : JSON.stringify(text);
    if (quote === "'") return text.replace(/['\\]/g, '\\$&');
    // Double quotes and backticks both enclose JSON.
    const jsonEscaped = JSON.stringify(text).slice(1, -1);
    return jsonEscaped.replaceAll('`', '\\u0060');
  });
}

export function fillMatcher(matcher: Matcher, variables: Variables): Matcher {
  const { equals, matches, contains, oneOf, length, not } = matcher;
  return {
    ...matcher,
    ...(equals !== undefined && { equals: fillJson(equals, variables) }),
    ...(matches !== undefined && { matches: fillText(matches, variables, escapeRegExp) }),
    ...(contains !== undefined && { contains: fillJson(contains, variables) }),
    ...(oneOf && { oneOf: oneOf.map((value) => fillJson(value, variables)) }),
    ...(length && { length: fillMatcher(length, variables) }),
    ...(not && { not: fillMatcher(not, variables) }),
  };
}

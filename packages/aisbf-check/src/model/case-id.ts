import type { TestCase } from './test-case.js';

/** `check/node/identity/route/entry/part`, percent-encoded, `-` where absent; `/vantage` after it where there are several. No ports, no counts. */
export type CaseId = string;

/** Most names need no encoding, and to look takes a fraction of the time. */
const PLAIN = /^\w[\w.-]*$/;

function field(value: string | undefined): string {
  if (value === undefined) return '-';
  if (PLAIN.test(value)) return value;
  return value === '-' ? '%2D' : encodeURIComponent(value);
}

/** The stable name of a test case: Vitest test name, Allure history id, JUnit name. */
export function caseId({ check, node, identity, route, entry, part, vantage }: TestCase): CaseId {
  const fields = [field(check), field(node), field(identity), field(route), field(entry), field(part)];
  if (vantage !== undefined) fields.push(field(vantage));
  return fields.join('/');
}

import type { TestCase } from './test-case.js';

/**
 * The id of a test case: `check/node/identity/route/entry/part`. `entry` is `direct` or `balancer`, and `part` is a subdivision of the check.
 * Each field is percent-encoded, and `-` stands for a missing one. If several machines probed the cluster, the name of the machine
 * (`vantage`) is appended. The id contains no ports or counts, so it is the same in every run.
 */
export type CaseId = string;

/** Most names need no encoding, and this test is much faster than encoding them. */
const NEEDS_NO_ENCODING = /^\w[\w.-]*$/;

function encodeField(value: string | undefined): string {
  if (value === undefined) return '-';
  if (NEEDS_NO_ENCODING.test(value)) return value;
  // A literal dash is escaped, because a bare dash marks a missing field.
  return value === '-' ? '%2D' : encodeURIComponent(value);
}

/** Returns the stable id of a test case, which serves as its Vitest test name, Allure history id and JUnit name. */
export function caseId({ check, node, identity, route, entry, part, vantage }: TestCase): CaseId {
  const fields = [encodeField(check), encodeField(node), encodeField(identity), encodeField(route), encodeField(entry), encodeField(part)];
  if (vantage !== undefined) fields.push(encodeField(vantage));
  return fields.join('/');
}

const IDENTITY_POSITION = 2;

export const isCaseOfIdentity = (id: CaseId, identity: string): boolean => id.split('/')[IDENTITY_POSITION] === encodeField(identity);

/** Returns the id of the same test case for another identity. */
export const withIdentity = (id: CaseId, identity: string): CaseId =>
  id.split('/').with(IDENTITY_POSITION, encodeField(identity)).join('/');

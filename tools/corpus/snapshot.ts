import { createHash } from 'node:crypto';
import { omit } from 'es-toolkit';
import type { Finding, Suspect } from '../../packages/aisbf-check/src/model/finding.js';

const namesOf = (suspects: readonly Suspect[]): string => suspects.map(({ factor, level }) => `${factor} ${level}`).join(' + ');

/** A finding can explain hundreds of test cases, so their ids are stored as a count and a hash. */
function digestOf(caseIds: readonly string[]): string {
  const hash = createHash('sha256').update(caseIds.toSorted().join('\n')).digest('hex').slice(0, 8);
  return `${caseIds.length} tests (${hash})`;
}

/**
 * Writes out every field of a finding, and the test cases that it explains. Each returned string is one line, so that a changed sentence is one
 * changed line in a diff.
 */
export function snapshotOf(finding: Finding, explainedCases: readonly string[]): readonly string[] {
  const {
    id,
    title,
    severity,
    layer,
    symptom,
    fix,
    culprits,
    rivals,
    attribution,
    evidence,
    likely = [],
    firstCheck,
    next,
    checks,
    ...others
  } = finding;
  const { inside, outside, facts } = evidence;
  const optional = others.waived === null ? omit(others, ['waived']) : others;
  return [
    `${id}: ${title}`,
    `  ${severity}, layer ${layer}, symptom ${symptom}, fix ${fix}`,
    `  ${attribution}: ${[culprits, ...rivals].map(namesOf).join(' or ')}`,
    `  failed: ${inside.failed} of ${inside.of} inside, ${outside.failed} of ${outside.of} outside`,
    ...facts.map((fact) => `  fact: ${fact}`),
    ...likely.map(({ cause, check }) => `  likely: ${cause}: ${check}`),
    `  first check: ${firstCheck}`,
    `  next: ${next}`,
    ...Object.entries(optional)
      .map(([field, value]) => `  ${field}: ${JSON.stringify(value)}`)
      .toSorted(),
    `  explains ${digestOf(explainedCases)}: ${checks.join(', ')}`,
  ].map((line) => line.replaceAll(/\p{Cc}/gu, (character) => JSON.stringify(character).slice(1, -1)).trimEnd());
}

import { uniq, uniqBy } from 'es-toolkit';
import { z } from 'zod';
import { interpretResponse } from '../../contracts/reading.js';
import { isUnidentified } from '../../contracts/refusals.js';
import { groupedBy, isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Finding, Suspect } from '../../model/finding.js';
import { CONSISTENCY_CHECK, type Spec, type SpecWarning } from '../../model/spec.js';
import { describeFinding } from '../claims/describe-finding.js';
import { itemsAsSpecs } from '../facts/consistency-items.js';
import { casesBySpec } from '../facts/spec-cases.js';
import { rerunDiagnoseCommand } from '../phrases/follow-up.js';
import type { Claim } from '../rule.js';

const storedWarnings = z
  .array(
    z.object({ line: z.number(), column: z.number(), message: z.string(), cause: z.enum(['call-ids', 'unknown-token']).exactOptional() }),
  )
  .catch([]);

export const warningsIn = ({ data }: JudgedCase['verdict']): readonly SpecWarning[] =>
  'warnings' in data ? storedWarnings.parse(data['warnings']) : [];

/** Returns the warnings of the loader, and one warning for each position that a response called into question. */
export function warningsOfSpec({ warnings = [] }: Pick<Spec, 'name' | 'warnings'>, cases: readonly JudgedCase[]): readonly SpecWarning[] {
  const ofResponses = cases.flatMap(({ verdict }) => warningsIn(verdict));
  return [...warnings, ...uniqBy(ofResponses, ({ line, column }) => `${line}:${column}`)].toSorted((a, b) => a.line - b.line);
}

interface UnclearLine {
  readonly place: string;
  readonly specs: readonly string[];
  readonly messages: readonly string[];
  readonly isAboutCallIds: boolean;
}

/** True if the refusal that this test warns of also failed a test of its node or identity, whose finding then names the cause. */
function isRefusalReported(view: RunView, { cell, verdict }: JudgedCase): boolean {
  if (!warningsIn(verdict).some(({ cause }) => cause === 'unknown-token')) return false;
  return view.cells.some(
    (other) =>
      isFailedCase(other) &&
      (other.cell.identity === cell.identity || cell.node === undefined || other.cell.node === cell.node) &&
      other.verdict.evidence
        .flatMap((key) => view.seen.get(key) ?? [])
        .some(({ question, outcome }) => isUnidentified(interpretResponse(question, outcome).refusal)),
  );
}

function unclearLines(view: RunView): readonly UnclearLine[] {
  const warnings = (view.ctx.cluster.specs ?? []).flatMap((spec) => {
    const cases = casesBySpec(view).get(spec.name);
    if (cases === undefined || spec.skip !== undefined) return [];
    const unreported = cases.filter((testCase) => !isRefusalReported(view, testCase));
    return warningsOfSpec(spec, unreported).map(({ line, message, cause }) => ({
      cause,
      name: spec.name,
      place: spec.file === '' ? spec.name : `${spec.file}:${line}`,
      message,
    }));
  });
  return [...groupedBy(warnings, ({ place }) => place)].map(([place, group]) => ({
    place,
    specs: uniq(group.map(({ name }) => name)),
    messages: uniq(group.map(({ message }) => message)),
    isAboutCallIds: group.every(({ cause }) => cause === 'call-ids'),
  }));
}

function findingOf(view: RunView, lines: readonly UnclearLine[]): Finding {
  const { place = '', specs = [] } = lines[0] ?? {};
  const culprits = specs.map((level): Suspect => ({ factor: 'spec', level }));
  const facts = lines.flatMap((line) => line.messages.map((message) => `${line.place}: ${message}`));
  const variant = lines.every(({ isAboutCallIds }) => isAboutCallIds) ? 'call-ids' : undefined;
  return {
    ...describeFinding({ id: 'spec-unclear', variants: [variant], values: { place } }, culprits),
    culprits,
    specs,
    evidence: { inside: { failed: 0, of: 0 }, outside: { failed: 0, of: 0 }, facts },
    next: rerunDiagnoseCommand(view, { spec: specs[0] ?? '' }),
    checks: uniq(specs.flatMap((name) => casesBySpec(view).get(name)?.[0]?.cell.check ?? [])),
    attribution: 'attributed',
    rivals: [],
    waived: null,
  };
}

/** Specs that share a line, through `defaults` or `each`, share one finding. */
const findingsIn = (view: RunView): readonly Finding[] =>
  [...groupedBy(unclearLines(view), ({ specs }) => JSON.stringify(specs)).values()].map((lines) => findingOf(view, lines));

export const findingsOfUnclearSpecs = (view: RunView): readonly Finding[] => [
  ...findingsIn(view),
  ...findingsIn(itemsAsSpecs(view)).map((finding) => ({ ...finding, checks: [CONSISTENCY_CHECK] })),
];

/** True if these specs fail for the dropped field that they were warned of. Any other warning is shown again once they are mended. */
export function isCoveredByDroppedFieldClaims({ culprits }: Finding, claims: readonly Claim[]): boolean {
  const failing = claims.filter(({ wording }) => wording?.variants.includes('dropped-field')).flatMap(({ finding }) => finding.culprits);
  return culprits.every(({ level }) => failing.some((spec) => spec.level === level));
}

import { uniq, uniqBy } from 'es-toolkit';
import { z } from 'zod';
import { interpretResponse } from '../../contracts/reading.js';
import { isUnidentified } from '../../contracts/refusals.js';
import { isFailedCase, mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Finding, Suspect } from '../../model/finding.js';
import { CONSISTENCY_CHECK, SPECS_CHECK, type Spec, type SpecWarning } from '../../model/spec.js';
import { describeFinding } from '../claims/describe-finding.js';
import { itemsAsSpecs } from '../facts/consistency-items.js';
import { casesBySpec } from '../facts/spec-cases.js';
import { safeRerunCommand } from '../phrases/safe-commands.js';
import type { Claim } from '../rule.js';

// A spec can pass without testing what its author meant. For example,
// `json: { error: { not: x } }` holds for any response without a field `error`. Such a line gets a warning, either when the file is
// loaded or when a test sees the response. This file turns those warnings into findings with the id `spec-unclear`.

const causeSchema = z.enum(['call-ids', 'unknown-token', 'token-form', 'balancer-path']);
const warningSchema = z.object({ line: z.number(), column: z.number(), message: z.string(), cause: causeSchema.exactOptional() });
const storedWarnings = z.array(warningSchema).catch([]);

/** Returns the warnings that a test stored in its result. */
export const warningsIn = ({ data }: JudgedCase['result']): readonly SpecWarning[] =>
  'warnings' in data ? storedWarnings.parse(data['warnings']) : [];

/** Returns the warnings from loading a spec and from running it, by line. A warning that its tests give on 3 nodes is listed once. */
export function warningsOfSpec(spec: Pick<Spec, 'name' | 'warnings'>, tests: readonly JudgedCase[]): readonly SpecWarning[] {
  const fromLoading = spec.warnings ?? [];
  const fromTests = tests.flatMap(({ result }) => warningsIn(result));
  const onePerPosition = uniqBy(fromTests, ({ line, column }) => `${line}:${column}`);
  return [...fromLoading, ...onePerPosition].toSorted((a, b) => a.line - b.line);
}

function gotUnknownCallerError(view: RunView, judged: JudgedCase): boolean {
  const observations = judged.result.evidence.flatMap((key) => view.responses.get(key) ?? []);
  return observations.some(({ question, outcome }) => isUnidentified(interpretResponse(question, outcome).refusal));
}

/** True if `other` has the same token as `test`, or ran on a node that may have served `test`. */
function sharesTokenOrNode({ test }: JudgedCase, { test: other }: JudgedCase): boolean {
  if (other.identity === test.identity) return true;
  // A test without a node went through the balancer, so any node may have served it.
  return test.node === undefined || other.node === test.node;
}

/**
 * Decides whether a test's warning of an unknown token is redundant, because the same problem made another test fail and is reported there.
 *
 * @example A spec expects 403 for alice and passes, but only because aisbf-3 says "Invalid authentication token". If another test of
 * alice, or another test on aisbf-3, fails with that error, the warning is redundant.
 */
function hasRedundantTokenWarning(view: RunView, judged: JudgedCase): boolean {
  const warnsOfToken = warningsIn(judged.result).some(({ cause }) => cause === 'unknown-token');
  if (!warnsOfToken) return false;
  const relatedFailures = view.cases.filter((other) => isFailedCase(other) && sharesTokenOrNode(judged, other));
  return relatedFailures.some((failure) => gotUnknownCallerError(view, failure));
}

interface PlacedWarning extends SpecWarning {
  readonly specName: string;
  /** The file and line, such as `app.yaml:2`. For a spec without a file, it is the spec's name. */
  readonly place: string;
}

/** A spec that is skipped, or that this run did not select, has no warnings to report. */
function warningsToReport(view: RunView, spec: Spec): readonly PlacedWarning[] {
  const tests = casesBySpec(view).get(spec.name);
  if (tests === undefined || spec.skip !== undefined) return [];
  const testsToReport = tests.filter((judged) => !hasRedundantTokenWarning(view, judged));
  return warningsOfSpec(spec, testsToReport).map((warning) => ({
    ...warning,
    specName: spec.name,
    place: spec.file === '' ? spec.name : `${spec.file}:${warning.line}`,
  }));
}

/** One line of a spec file with its warnings. It belongs to several specs if it is under `defaults`, or in a template with `each`. */
interface UnclearLine {
  readonly place: string;
  readonly specs: readonly string[];
  readonly messages: readonly string[];
  readonly causes: readonly SpecWarning['cause'][];
}

function unclearLines(view: RunView): readonly UnclearLine[] {
  const specs = view.ctx.cluster.specs ?? [];
  const warnings = specs.flatMap((spec) => warningsToReport(view, spec));
  const warningsByPlace = mapByKnownKey(warnings, ({ place }) => place);
  return [...warningsByPlace].map(([place, ofLine]) => ({
    place,
    specs: uniq(ofLine.map(({ specName }) => specName)),
    messages: uniq(ofLine.map(({ message }) => message)),
    causes: ofLine.map(({ cause }) => cause),
  }));
}

const factsOfLine = ({ place, messages }: UnclearLine): readonly string[] => messages.map((message) => `${place}: ${message}`);

/** Builds the finding for lines that all belong to the same specs. Its title names the first line, and its suspects are those specs. */
function findingOf(view: RunView, lines: readonly UnclearLine[], check: string): Finding {
  const { place = '', specs = [] } = lines[0] ?? {};
  const suspects = specs.map((name): Suspect => ({ factor: 'spec', level: name }));
  const [cause, ...otherCauses] = uniq(lines.flatMap(({ causes }) => causes));
  const variant = otherCauses.length === 0 && cause !== 'unknown-token' ? cause : undefined;
  return {
    ...describeFinding({ id: 'spec-unclear', variants: [variant], values: { place } }, suspects),
    culprits: suspects,
    specs,
    // Other findings count the failed tests with (`inside`) and without their suspects. A warning has none to count.
    evidence: { inside: { failed: 0, of: 0 }, outside: { failed: 0, of: 0 }, facts: lines.flatMap(factsOfLine) },
    next: safeRerunCommand(view, { spec: specs[0] ?? '' }) ?? '',
    checks: [check],
    // The suspects are certain, so no other component (rival) could be meant.
    attribution: 'attributed',
    rivals: [],
    waived: null,
  };
}

function findingsIn(view: RunView, check: string): readonly Finding[] {
  const linesBySpecs = mapByKnownKey(unclearLines(view), ({ specs }) => JSON.stringify(specs));
  return [...linesBySpecs.values()].map((lines) => findingOf(view, lines, check));
}

/**
 * Returns one finding for each set of specs that share unclear lines. The `consistency` entries of the cluster file are shorthand for
 * specs, so they get such findings too.
 *
 * @example Line 2 of app.yaml is an unclear default of the specs a and b. One finding names `app.yaml:2`, and both specs as suspects.
 */
export function findingsOfUnclearSpecs(view: RunView): readonly Finding[] {
  return [...findingsIn(view, SPECS_CHECK), ...findingsIn(itemsAsSpecs(view), CONSISTENCY_CHECK)];
}

/**
 * Decides whether a `spec-unclear` finding can be left out, because each of its specs is already reported as failing for a request field
 * that AISBF drops. Such a field always gets a warning, which would only repeat the failure. The finding is left out as a whole, so any
 * other warning in it stays hidden until those specs pass.
 *
 * @param claims the claims about failed tests
 * @example A spec sends `response_format`, which no node passes on, and fails because the reply is no JSON. Only the failure is reported.
 */
export function isCoveredByDroppedFieldClaims(unclear: Finding, claims: readonly Claim[]): boolean {
  const droppedFieldClaims = claims.filter(({ wording }) => wording.variants.includes('dropped-field'));
  const suspects = droppedFieldClaims.flatMap(({ finding }) => finding.culprits);
  const failingSpecs = suspects.map(({ level: name }) => name);
  return unclear.culprits.every(({ level: name }) => failingSpecs.includes(name));
}

import { casesOfCheck, isPassedCase, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Finding, Suspect } from '../../model/finding.js';
import { specNameOf } from '../../specs/short-forms.js';
import { specOf } from '../../specs/spec-of.js';
import { metCooldown } from '../resolve/missing-results.js';
import { passedOnOtherTarget } from './declared-routes.js';
import { isAbout } from './waivers.js';

/** A store or a setting is shared by all tests. A test through the balancer may reach any node. */
function involves(testCase: JudgedCase, { factor, level }: Suspect): boolean {
  if (factor === 'node') return (testCase.cell.node ?? level) === level;
  if (factor === 'identity' || factor === 'route' || factor === 'entry') return testCase.factors[factor] === level;
  return factor !== 'provider' || providersOf(testCase).includes(level);
}

const involvesEachKind = (testCase: JudgedCase, suspects: readonly Suspect[]): boolean =>
  suspects.every(({ factor }) => suspects.some((suspect) => suspect.factor === factor && involves(testCase, suspect)));

function namesOnlyOtherSpecs(finding: Finding, { cell }: JudgedCase, { ctx: { cluster } }: RunView): boolean {
  const blamedSpecs = finding.culprits.filter(({ factor }) => factor === 'spec');
  if (blamedSpecs.length > 0 && !blamedSpecs.some(({ level }) => level === specNameOf(cell))) return true;
  const spec = specOf(cluster, cell);
  if (spec === undefined || finding.waived?.baseline !== undefined) return false;
  const waivers = cluster.waivers.filter((waiver) => isAbout(waiver, finding));
  return waivers.length > 0 && waivers.every(({ specs }) => specs?.includes(spec.name) === false);
}

/** Nodes share their cooldowns, so the waived failures of one node can stop a route that has just worked on another. */
function workedUntilCooldown(view: RunView, testCase: JudgedCase): boolean {
  const { check, route, node } = testCase.cell;
  const isOfRoute = ({ cell }: JudgedCase): boolean => route !== undefined && cell.route === route && cell.node === node;
  return metCooldown(testCase, view) && casesOfCheck(view, check).filter(isOfRoute).some(isPassedCase);
}

/**
 * A waived failure can keep declared tests from being sent. Its waiver covers such a test if the test needs the waived component, or if it
 * passed on another target, or if its route worked until a cooldown. Nothing is known of any other test.
 * @param ownFindings the findings that list this test
 */
export const waivesMissingResult = (
  view: RunView,
  testCase: JudgedCase,
  findings: readonly Finding[],
  ownFindings: readonly Finding[],
): boolean =>
  findings
    .filter((finding) => finding.waived !== null && !namesOnlyOtherSpecs(finding, testCase, view))
    .some(
      (finding) =>
        ownFindings.includes(finding) ||
        involvesEachKind(testCase, finding.culprits) ||
        passedOnOtherTarget(view, testCase) ||
        workedUntilCooldown(view, testCase),
    );

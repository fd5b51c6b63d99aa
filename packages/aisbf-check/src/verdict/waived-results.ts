import { passedOnOtherTarget } from '../diagnose/claims/declared-routes.js';
import { isAbout } from '../diagnose/policy/waivers.js';
import { dataString, providersOf } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { Finding, Suspect } from '../model/finding.js';
import { specNameOf } from '../specs/short-forms.js';
import { specOf } from '../specs/spec-of.js';

/** A store or a setting is shared by all tests. A test through the balancer may reach any node. */
function involves(judged: JudgedCase, { factor, level }: Suspect): boolean {
  if (factor === 'node') return (judged.test.node ?? level) === level;
  if (factor === 'identity' || factor === 'route' || factor === 'entry') return judged.factors[factor] === level;
  return factor !== 'provider' || providersOf(judged).includes(level);
}

function involvesEachKind(judged: JudgedCase, suspects: readonly Suspect[]): boolean {
  const involvedKinds = suspects.filter((suspect) => involves(judged, suspect)).map(({ factor }) => factor);
  return suspects.every(({ factor }) => involvedKinds.includes(factor));
}

const blames = ({ culprits }: Finding, provider: string): boolean =>
  culprits.some(({ factor, level }) => factor === 'provider' && level === provider);

function namesOnlyOtherSpecs(finding: Finding, { test }: JudgedCase, { ctx: { cluster } }: RunView): boolean {
  const blamedSpecs = finding.culprits.filter(({ factor }) => factor === 'spec');
  if (blamedSpecs.length > 0 && !blamedSpecs.some(({ level }) => level === specNameOf(test))) return true;
  const spec = specOf(cluster, test);
  if (spec === undefined || finding.waived?.baseline !== undefined) return false;
  const waivers = cluster.waivers.filter((waiver) => isAbout(waiver, finding));
  return waivers.length > 0 && waivers.every(({ specs }) => specs?.includes(spec.name) === false);
}

/**
 * A waived failure can keep declared tests from being sent. Its waiver covers a spec only if the spec needs the waived component, or passed
 * on another target. It covers each route that it stopped, because released waivers rely on that.
 * @param ownFindings the findings that list this test
 */
export function waivesMissingResult(
  view: RunView,
  judged: JudgedCase,
  findings: readonly Finding[],
  ownFindings: readonly Finding[],
): boolean {
  const waived = findings.filter((finding) => finding.waived !== null && !namesOnlyOtherSpecs(finding, judged, view));
  if (waived.length === 0) return false;
  // Such a test names each provider that is down, and any of them alone would keep it from a result.
  if (dataString(judged, 'because') === 'member-down')
    return providersOf(judged).every((provider) => waived.some((finding) => ownFindings.includes(finding) && blames(finding, provider)));
  const isSpec = specOf(view.ctx.cluster, judged.test) !== undefined;
  if (!isSpec) return true;
  const needsWaivedComponent = waived.some((finding) => ownFindings.includes(finding) || involvesEachKind(judged, finding.culprits));
  return needsWaivedComponent || passedOnOtherTarget(view, judged);
}

import type { Finding } from 'aisbf-check';
import type { Assessment, Observation } from 'aisbf-check/runs';

/** These rules hold for every finding: it states no more than the run has shown. They use the public interface only. */

type Outcome = Observation['outcome'];
type HttpRequest = Extract<Observation['question'], { kind: 'http' }>;

/** A finding with its evidence from the run. */
interface Subject {
  readonly finding: Finding;
  /** The decisive outcome of each failed test case that the finding explains. */
  readonly outcomes: readonly Outcome[];
  /** True if the evidence of one of these test cases includes an SQL query. */
  readonly hasRows: boolean;
  readonly hasPassingTests: boolean;
  /** True if the finding's failures are on some nodes, and another node has no sign of them. */
  readonly sparesNode: boolean;
  /** The requests that got no response or an error page from the balancer, whether or not a test judged them. */
  readonly failedThroughBalancer: readonly HttpRequest[];
  readonly hasPassedThroughBalancer: boolean;
}

const INTERNAL_CODE =
  /\b(garbage|no-answer|too-slow|unknown-token|(upstream|balancer|providers)-failed|(internal|gateway)-error|(headers|body|connect|store)-timeout)\b/;

const LEADING_SPEC = /^(\S+:\d+:|(spec )?"[^"]+") /;

const responseOf = (outcome: Outcome) => (outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer : undefined);

const isBareServerError = (outcome: Outcome): boolean => responseOf(outcome)?.body.trim() === 'Internal Server Error';

const all = (outcomes: readonly Outcome[], test: (outcome: Outcome) => boolean): boolean => outcomes.length > 0 && outcomes.every(test);

const suspects = ({ culprits }: Finding, factor: string): boolean => culprits.some((suspect) => suspect.factor === factor);

const isCorrelation = ({ id }: Finding): boolean => /^(failures-correlate-with-|everything-fails$|unattributed$)/.test(id);

/** Responses can prove a network fault if they differ between vantage points, or if a firewall sent them in place of the nodes. */
const isAboutThePath = (finding: Finding): boolean => suspects(finding, 'vantage') || finding.id === 'node-proxy-returns-errors';

function failedRequestsToBalancer(observations: readonly Observation[]): readonly HttpRequest[] {
  return observations.flatMap(({ question, outcome }) => {
    const { status = 0, body = '' } = responseOf(outcome) ?? {};
    const hasFailed = outcome.kind === 'unanswered' || (status >= 400 && body.startsWith('<'));
    return hasFailed && question.kind === 'http' && question.to.kind === 'balancer' ? question : [];
  });
}

function isSaidToPass({ method, path, chat }: HttpRequest, fact: string): boolean {
  const kinds = [`${method} request`, `request under ${path.split('/', 3).join('/')}`, `${chat?.stream ? '' : 'non-'}streaming request`];
  return fact.endsWith('other requests pass') && !kinds.some((kind) => fact.startsWith(`every ${kind} `));
}

/** Each key says what is wrong with a finding for which its function returns true. */
const MISTAKES: Readonly<Record<string, (subject: Subject) => boolean>> = {
  'derives a change of route policy or credentials from a correlation': ({ finding }) =>
    isCorrelation(finding) && (finding.fix === 'route-policy' || finding.fix === 'credentials'),
  'changes route policy, although nodes differ': ({ finding }) => finding.fix === 'route-policy' && suspects(finding, 'node'),
  'derives a change of route policy or credentials from a bare HTTP 500': ({ finding: { fix }, outcomes, hasRows }) =>
    (fix === 'route-policy' || fix === 'credentials') && !hasRows && all(outcomes, isBareServerError),
  'blames the network, although every request got a response': ({ finding, outcomes }) =>
    finding.layer === 'network' && !isAboutThePath(finding) && all(outcomes, (outcome) => responseOf(outcome) !== undefined),
  'lists more than three likely causes, or one without a check': ({ finding: { likely = [] } }) =>
    likely.length > 3 || likely.some(({ cause, check }) => cause === '' || check === ''),
  'says that the same requests succeed, although some of them fail': ({ finding: { evidence } }) =>
    evidence.outside.failed > 0 && evidence.facts.some((fact) => /^(all )?\d.* fails? .*and pass(es)? /.test(fact)),
  'says that tests pass elsewhere, although none did': ({ finding: { evidence } }) =>
    evidence.outside.failed === evidence.outside.of && evidence.facts.some((fact) => /^(all )?\d.* fails? .* pass(es)? /.test(fact)),
  'says that requests through the balancer succeed, although the record does not show it': (subject) =>
    subject.finding.evidence.facts.some((fact) => /balancer (succeed|pass)/.test(fact)) &&
    (!subject.hasPassedThroughBalancer || subject.failedThroughBalancer.length > 0),
  'says that other requests pass, although some of them failed': ({ finding, failedThroughBalancer }) =>
    suspects(finding, 'entry') &&
    finding.evidence.facts.some((fact) => failedThroughBalancer.some((request) => isSaidToPass(request, fact))),
  'says that every other request fails, although all or none do': ({ finding: { symptom, pattern }, hasPassingTests }) =>
    symptom === 'every-other-request-fails' && (!hasPassingTests || pattern === 'slow'),
  'has lines of evidence that differ only in their spec': ({ finding: { id, evidence } }) =>
    id !== 'spec-unclear' && new Set(evidence.facts.map((fact) => fact.replace(LEADING_SPEC, ''))).size < evidence.facts.length,
  'says "every node", although one shows no failure': ({ finding, sparesNode }) =>
    /every node/i.test(finding.title) && !suspects(finding, 'entry') && sparesNode,
  'says "every test", although some pass': ({ finding: { title, evidence } }) =>
    /every test/i.test(title) && evidence.inside.failed < evidence.inside.of,
  'prints an internal code': ({ finding }) => finding.evidence.facts.some((fact) => INTERNAL_CODE.test(fact)),
  'names the same diagnosis as the next command': ({ finding }) => /^aisbf-check diagnose(?! --spec)/.test(finding.next),
};

function subjectOf({ view, causes }: Assessment, finding: Finding): Subject {
  const failures = view.cases.filter(({ id, result }) => result.status === 'fail' && causes.get(id)?.includes(finding) === true);
  const providers = finding.culprits.filter(({ factor }) => factor === 'provider').map(({ level }) => level);
  const failedCalls = view.record.observations.filter(
    ({ question, outcome }) => providers.includes(question.factors.provider ?? '') && responseOf(outcome)?.status === 500,
  );
  const failingNodes = new Set([...failures, ...failedCalls.map(({ question }) => question)].flatMap(({ factors }) => factors.node ?? []));
  return {
    finding,
    sparesNode: failingNodes.size > 0 && view.ctx.cluster.nodes.some(({ id, drain }) => drain === undefined && !failingNodes.has(id)),
    outcomes: failures.flatMap(({ result }) => view.responses.get(result.evidence[0] ?? '')?.outcome ?? []),
    hasRows: failures.some(({ result }) => result.evidence.some((key) => view.responses.get(key)?.question.kind === 'sql')),
    failedThroughBalancer: failedRequestsToBalancer(view.record.observations),
    hasPassedThroughBalancer: view.cases.some(({ test, result }) => test.entry === 'balancer' && result.status === 'pass'),
    hasPassingTests: view.cases.some(({ result }) => result.status === 'pass'),
  };
}

function repeatedFindings(findings: readonly Finding[]): readonly string[] {
  const names = findings.map(({ id, culprits, about }) => JSON.stringify([id, about, culprits.map(({ level }) => level).toSorted()]));
  return findings.flatMap(({ id }, index) => (names.indexOf(names[index] ?? '') < index ? `${id} comes twice with the same suspects` : []));
}

/** Returns one line for each way in which a finding of a run states more than was shown. */
export function brokenFindingRules(assessment: Assessment): readonly string[] {
  const { findings } = assessment.document;
  const mistakes = findings.flatMap((finding) => {
    const subject = subjectOf(assessment, finding);
    return Object.entries(MISTAKES).flatMap(([mistake, applies]) => (applies(subject) ? `${finding.id} ${mistake}` : []));
  });
  return [...mistakes, ...repeatedFindings(findings)];
}

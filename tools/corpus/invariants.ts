import type { Finding } from 'aisbf-check';
import type { Assessment, RunView } from 'aisbf-check/runs';
import { contradictedFacts } from './contradicted-facts.js';

// The six invariants of docs/internals/diagnosis.md, as properties. They read the report as a user does, and share no code with their enforcement.

type Case = RunView['cases'][number];

interface Subject {
  readonly finding: Finding;
  readonly others: readonly Finding[];
  readonly view: RunView;
  readonly failures: readonly Case[];
}

const named = ({ culprits }: Finding, kind: string): readonly string[] =>
  culprits.filter(({ factor }) => factor === kind).map(({ level }) => level);

const says = ({ evidence }: Finding, pattern: RegExp): boolean => evidence.facts.some((fact) => pattern.test(fact));

function bodyOf(view: RunView, { result }: Case): string {
  const outcome = view.responses.get(result.evidence[0] ?? '')?.outcome;
  return outcome?.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer.body : '';
}

/** Returns the responses to the chats over the finding's provider that did not go through its nodes. */
function responsesElsewhere({ finding, view }: Subject) {
  return [...view.responses.all()].flatMap(({ question, outcome }) => {
    if (question.kind !== 'http' || outcome.kind !== 'answered' || outcome.answer.kind !== 'http') return [];
    const node = question.to.kind === 'node' ? question.to.id : outcome.answer.servedBy?.node;
    const reachesProvider = named(finding, 'provider').some((provider) => question.chat?.providers?.includes(provider));
    return reachesProvider && node !== undefined && !named(finding, 'node').includes(node) ? outcome.answer : [];
  });
}

const confinesProvider = ({ finding, failures }: Subject): boolean =>
  named(finding, 'node').length > 0 && named(finding, 'provider').length > 0 && failures.some(({ basis }) => basis?.author === 'provider');

const isDrift = ({ id }: Finding): boolean => id === 'node-config-differs' || id === 'node-other-version';

function blamesWorkingNode({ finding, view }: Subject): boolean {
  const chatsOn = (isSuspect: boolean) =>
    view.cases.filter(({ test }) => test.check === 'route-matrix' && test.node && named(finding, 'node').includes(test.node) === isSuspect);
  const passingRoutes = chatsOn(true).flatMap(({ test, result }) => (result.status === 'pass' ? [test.route] : []));
  return (
    !chatsOn(true).some(({ result }) => result.status === 'fail') &&
    chatsOn(false).some(
      ({ test, basis, result }) => result.status === 'fail' && basis?.author === 'provider' && passingRoutes.includes(test.route),
    )
  );
}

const sqlRowsIn = (view: RunView) =>
  [...view.responses.all()].flatMap(({ outcome }) =>
    outcome.kind === 'answered' && outcome.answer.kind === 'sql' ? [outcome.answer.rows] : [],
  );

function lacksStoredRoute({ finding, view }: Subject): boolean {
  const ids = view.ctx.cluster.routes.flatMap(({ id, model }) =>
    named(finding, 'route').includes(id) ? (/^user-\w+[:/]([^/]+)/.exec(model)?.[1] ?? []) : [],
  );
  return sqlRowsIn(view).some((rows) =>
    rows.some((row) => 'username' in row && Object.values(row).some((value) => ids.includes(String(value)))),
  );
}

function anonymousTitle(finding: Finding): string {
  const names = [...named(finding, 'node'), ...named(finding, 'identity')];
  return names.reduce((title, name) => title.replaceAll(name, ''), finding.title).replaceAll(/\d+/g, '');
}

const STOCK_CHECKS = /^(From the balancer's machine, check whether .+ is running|Check whether the balancer is running and listening)/;

const isLostAlike = (failures: readonly Case[]): boolean =>
  new Set(failures.flatMap(({ test, result }) => (test.entry === 'balancer' ? [] : (result.data['class'] ?? [])))).size <= 1;

const BREACHES: Readonly<Record<string, (subject: Subject) => boolean>> = {
  '1: confines a failure to nodes, and no identical request passed elsewhere': ({ finding }) => {
    const { inside, outside } = finding.evidence;
    return (
      named(finding, 'node').length > 0 &&
      /\b(through|on) \S+ only$/.test(finding.title) &&
      inside.failed > 0 &&
      outside.failed === outside.of
    );
  },
  "1: confines a provider's error to nodes, and other nodes returned it too": (subject) =>
    confinesProvider(subject) &&
    responsesElsewhere(subject).some(({ body }) => subject.failures.some((failure) => bodyOf(subject.view, failure) === body)),
  "1: confines a provider's error to nodes, with counts that chance would give": (subject) =>
    confinesProvider(subject) &&
    !says(subject.finding, /\b40[0-4]\b/) &&
    responsesElsewhere(subject).filter(({ status }) => status === 200).length + subject.failures.length < 6,
  '2: blames the nodes on which requests work': (subject) => isDrift(subject.finding) && blamesWorkingNode(subject),
  '2: does not show both values': ({ finding, failures }) =>
    isDrift(finding) && failures.some(({ result }) => result.code.startsWith('differs')) && !says(finding, / on .+, .*on /),
  '3: changes route policy, although MySQL has the route': (subject) => subject.finding.fix === 'route-policy' && lacksStoredRoute(subject),
  '3: changes route policy, and does not say that MySQL was not read': ({ finding, view }) =>
    finding.fix === 'route-policy' && sqlRowsIn(view).length === 0 && !says(finding, /not read/),
  '4: equals another finding but for its node or identity': ({ finding, others }) =>
    others.some((other) => other.id === finding.id && other.title !== finding.title && anonymousTitle(other) === anonymousTitle(finding)),
  '4: warns of a dropped field beside the failure of its spec': ({ finding, others }) =>
    finding.id === 'spec-unclear' &&
    says(finding, /drop this field/) &&
    others.some((other) => other.id === 'spec-fails' && named(other, 'spec').join() === named(finding, 'spec').join()),
  "5: does not quote a provider's error in a 200": ({ finding, view, failures }) => {
    const bodies = failures.filter(({ basis }) => basis?.status === 200).map((failure) => bodyOf(view, failure));
    const messages = bodies.flatMap((body) => /^\{.*"error":\{"message":"([^"]+)"/.exec(body)?.[1] ?? []);
    return messages.length > 0 && !messages.some((message) => finding.evidence.facts.some((fact) => fact.includes(message)));
  },
  '5: advises only to compare the response with what is expected, although the provider is known': ({ finding, failures }) =>
    finding.firstCheck.includes('accepts this response') &&
    failures.length > 0 &&
    failures.every(
      ({ factors, result }) => result.data['meaning'] === 'completed' && (factors.provider ?? result.data['servedProvider']) !== undefined,
    ),
  '5: has a stock first check, although all requests were lost alike': ({ finding, failures }) =>
    STOCK_CHECKS.test(finding.firstCheck) && isLostAlike(failures),
  '6: states the opposite of a role, state or scope that the run has read': ({ finding, view, failures }) =>
    contradictedFacts(
      view,
      finding,
      failures.flatMap(({ test }) => test.identity ?? []),
    ).length > 0,
};

/** Returns one line for each invariant that a finding of the run breaks. */
export function brokenInvariants({ view, causes, document: { findings } }: Assessment): readonly string[] {
  return findings.flatMap((finding) => {
    const failures = view.cases.filter(({ id, result }) => result.status === 'fail' && causes.get(id)?.includes(finding) === true);
    const subject = { finding, others: findings.filter((other) => other !== finding), view, failures };
    return Object.entries(BREACHES).flatMap(([breach, applies]) => (applies(subject) ? `${finding.id} breaks invariant ${breach}` : []));
  });
}

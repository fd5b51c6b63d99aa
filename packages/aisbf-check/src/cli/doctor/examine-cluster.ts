import { allChecks } from '../../checks/registry.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import { areInterceptedByGateway, httpExchanges } from '../../contracts/exchange.js';
import { providerLocksOf } from '../../diagnose/facts/provider-locks.js';
import { findingsOfExpiredDrains } from '../../diagnose/policy/reprieve-findings.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { TestResult } from '../../model/test-result.js';
import { remarkOnUnknownRelease } from '../../report/unknown-release.js';
import { runChecks } from '../../run/run-checks.js';
import type { Complaint } from './complaint.js';
import { hostNameComplaints, resolveHostNames, sameNodeComplaints } from './host-names.js';
import { memberComplaints, switchesCheck } from './route-members.js';
import { linesToCopy, storeChecks } from './store-checks.js';
import { authenticationComplaints, tokenComplaint } from './tokens.js';
import { trafficCheck, trafficComplaints } from './traffic/traffic-check.js';

function stateOf(status: TestResult['status']): Complaint['state'] {
  if (status === 'pass') return 'ok';
  return status === 'fail' || status === 'unknown' ? 'problem' : 'note';
}

const casesOfCheck = (cases: readonly JudgedCase[], checkId: string): readonly JudgedCase[] =>
  cases.filter(({ test }) => test.check === checkId);

function nodeComplaint(node: string, cases: readonly JudgedCase[]): Complaint {
  const healthCases = casesOfCheck(cases, 'node-health').filter(({ test }) => test.node === node);
  const failed = healthCases.find(({ result }) => result.status !== 'pass' && result.status !== 'not-applicable');
  if (healthCases.length === 0) return { title: `node ${node}`, state: 'note', detail: 'not tested: it is drained' };
  return failed === undefined
    ? { title: `node ${node}`, state: 'ok', detail: 'responds to /health' }
    : { title: `node ${node}`, state: 'problem', detail: failed.result.reason };
}

const lockComplaints = (view: RunView): readonly Complaint[] =>
  providerLocksOf(view).map(({ provider, node = 'a node' }) => ({
    title: `provider ${provider}`,
    state: 'note',
    detail: `${node} has locked it after a 401 or 403 (aisbf-check explain provider-locked)`,
  }));

/** These result codes break nothing yet, so `doctor` shows them as notes. */
const WARNING_CODES: readonly string[] = ['certificate-expires-soon', 'tls-differs'];

function caseComplaints(cases: readonly JudgedCase[], titleOf: (test: JudgedCase['test']) => string): readonly Complaint[] {
  return cases
    .filter(({ result }) => result.status !== 'not-evaluated' && result.status !== 'not-applicable')
    .map(({ test, result }) => ({
      title: titleOf(test),
      state: WARNING_CODES.includes(result.code) ? 'note' : stateOf(result.status),
      detail: test.check === 'clock-skew' && result.status === 'pass' ? 'in sync' : result.reason,
    }));
}

function storeComplaint(id: string, title: string, result: TestResult): Complaint {
  const commands = linesToCopy(result);
  const copyField = commands.length === 0 ? {} : { copy: commands };
  return { title: id, state: stateOf(result.status), detail: result.status === 'pass' ? title : result.reason, ...copyField };
}

/**
 * Reports how many nodes receive requests through the balancer. Fewer than 2 is a problem.
 * @param reachCases one test case for each node, which passes if the balancer reached that node
 */
function reachComplaints({ nodes, entry }: Cluster, reachCases: readonly JudgedCase[]): readonly Complaint[] {
  const [firstCase] = reachCases;
  const balancesSeveralNodes = entry !== undefined && nodes.length >= 2;
  if (!balancesSeveralNodes || firstCase === undefined) return [];
  const title = 'nodes behind the balancer';
  const reachedCount = reachCases.filter(({ result }) => result.status === 'pass').length;
  const detail = `${reachedCount} of ${reachCases.length} receive requests`;
  if (reachedCount > 1) return [{ title, state: 'ok', detail }];
  const isConclusive = reachCases.every(({ result }) => result.status === 'pass' || result.status === 'fail');
  if (!isConclusive) return [{ title, state: 'note', detail: firstCase.result.reason }];
  return [{ title, state: 'problem', detail }];
}

/** Without this note, a rejection by an access proxy would look like a missing upstream header. */
function accessComplaints({ responses }: RunView): readonly Complaint[] {
  const exchanges = httpExchanges(responses.all()).filter(({ request }) => request.to.kind === 'balancer');
  if (!areInterceptedByGateway(exchanges)) return [];
  const detail = `it returns ${exchanges[0]?.reading.status} itself to every request; if an access proxy guards it, check entry.headers`;
  return [{ title: 'balancer', state: 'note', detail }];
}

/**
 * Names a test case of the `tls` check. On a node, `part` is set if the test case compares TLS versions instead of checking the
 * certificate. Without a node, `part` is the name of a neighbour.
 */
function tlsTitle({ node, entry, part }: JudgedCase['test']): string {
  if (node !== undefined) return part === undefined ? `certificate of ${node}` : `TLS of ${node}`;
  return entry === undefined ? `certificate of neighbour ${part}` : 'certificate of the balancer';
}

const READINESS_CHECK_IDS: readonly string[] = ['node-health', 'identities', 'clock-skew', 'tls', 'balancer-parity'];

/** Runs the checks of `doctor` that contact the cluster: host names, nodes, tokens, MySQL and Redis. They only read, and send no chat. */
export async function examineCluster(cluster: Cluster, signal: AbortSignal): Promise<readonly Complaint[]> {
  const readinessChecks = allChecks.filter(({ id }) => READINESS_CHECK_IDS.includes(id));
  const readOnly: Cluster = { ...cluster, allow: [], waivers: [] };
  const traffic = trafficCheck(cluster);
  const [resolutions, { view }] = await Promise.all([
    resolveHostNames(cluster),
    runChecks({ cluster: readOnly, checks: [...readinessChecks, ...storeChecks, traffic, switchesCheck], signal }),
  ]);
  const cases = view.cases;
  const resultOfCheck = (checkId: string): TestResult | undefined => cases.find(({ test }) => test.check === checkId)?.result;
  const storeLines = storeChecks.map(({ id, title, layer }): Complaint => {
    const result = resultOfCheck(id);
    if (result !== undefined) return storeComplaint(id, title, result);
    const why = view.record.planned?.notApplicable.find(({ check }) => check === id)?.why ?? 'not tested';
    return { title: layer === 'database' ? 'MySQL' : 'Redis', state: 'note', detail: why };
  });
  // A missing or rejected account is reported once, even if several checks need it.
  const distinctStoreLines = storeLines.filter(({ detail }, index) => storeLines.findIndex((other) => other.detail === detail) === index);
  const reachCases = casesOfCheck(cases, 'balancer-parity').filter(({ test }) => test.part === 'reach');
  return [
    ...hostNameComplaints(cluster, resolutions),
    ...sameNodeComplaints(cluster, resolutions),
    ...cluster.nodes.map(({ id }) => nodeComplaint(id, cases)),
    ...remarkOnUnknownRelease(view).map((detail): Complaint => ({ title: 'release', state: 'note', detail })),
    ...lockComplaints(view),
    ...findingsOfExpiredDrains(cluster).map(({ title }): Complaint => ({ title: 'drain', state: 'note', detail: title })),
    ...caseComplaints(casesOfCheck(cases, 'tls'), tlsTitle),
    ...caseComplaints(casesOfCheck(cases, 'clock-skew'), ({ node, part }) => `clock of ${node ?? part}`),
    ...accessComplaints(view),
    ...caseComplaints(reachCases, ({ node }) => `balancer to ${node}`),
    ...reachComplaints(cluster, reachCases),
    ...cluster.identities.map(({ id }) => tokenComplaint(id, cases)),
    ...authenticationComplaints(cases),
    ...memberComplaints(view, cluster),
    ...distinctStoreLines,
    ...trafficComplaints(resultOfCheck(traffic.id), cluster),
  ];
}

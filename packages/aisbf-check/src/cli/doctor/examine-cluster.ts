import { allChecks } from '../../checks/registry.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { TestResult } from '../../model/test-result.js';
import { runChecks } from '../../run/run-checks.js';
import type { Complaint } from './complaint.js';
import { nameComplaints, resolveHostNames, sameNodeComplaints } from './host-names.js';
import { linesToCopy, storeChecks } from './store-checks.js';
import { authenticationComplaints, tokenComplaint } from './tokens.js';
import { trafficCheck, trafficComplaints } from './traffic/traffic-check.js';

const stateOf = (status: TestResult['status']): Complaint['state'] =>
  status === 'pass' ? 'ok' : status === 'fail' || status === 'unknown' ? 'problem' : 'note';

/** Summarises the `node-health` results of one node as a line of `doctor`. */
function nodeComplaint(node: string, cases: readonly JudgedCase[]): Complaint {
  const healthCases = cases.filter(({ cell }) => cell.node === node && cell.check === 'node-health');
  const failed = healthCases.find(({ verdict }) => verdict.status !== 'pass' && verdict.status !== 'not-applicable');
  if (healthCases.length === 0) return { title: `node ${node}`, state: 'note', detail: 'not tested: it is drained' };
  return failed === undefined
    ? { title: `node ${node}`, state: 'ok', detail: 'responds to /health' }
    : { title: `node ${node}`, state: 'problem', detail: failed.verdict.reason };
}

/** These result codes break nothing yet, so `doctor` shows them as notes. */
const WARNING_CODES: readonly string[] = ['certificate-expires-soon', 'tls-differs'];

/** Returns a line for each test case that was evaluated. */
function caseComplaints(cases: readonly JudgedCase[], titleOf: (testCase: JudgedCase['cell']) => string): readonly Complaint[] {
  return cases
    .filter(({ verdict }) => verdict.status !== 'not-evaluated' && verdict.status !== 'not-applicable')
    .map(({ cell, verdict }) => ({
      title: titleOf(cell),
      state: WARNING_CODES.includes(verdict.code) ? 'note' : stateOf(verdict.status),
      detail: cell.check === 'clock-skew' && verdict.status === 'pass' ? 'in sync' : verdict.reason,
    }));
}

/** Turns the result of a MySQL or Redis permission check into a line. */
function storeComplaint(id: string, title: string, result: TestResult): Complaint {
  const copy = linesToCopy(result);
  const lines = copy.length === 0 ? {} : { copy };
  return { title: id, state: stateOf(result.status), detail: result.status === 'pass' ? title : result.reason, ...lines };
}

/** Reports how many nodes receive requests through the balancer. Fewer than 2 is a problem. */
function reachComplaints({ nodes, entry }: Cluster, cases: readonly JudgedCase[]): readonly Complaint[] {
  const reach = cases.filter(({ cell }) => cell.check === 'balancer-parity' && cell.part === 'reach');
  if (entry === undefined || nodes.length < 2 || reach.length === 0) return [];
  const title = 'nodes behind the balancer';
  const conclusive = reach.filter(({ verdict }) => verdict.status === 'pass' || verdict.status === 'fail');
  const reached = reach.filter(({ verdict }) => verdict.status === 'pass').length;
  if (reached > 1) return [{ title, state: 'ok', detail: `${reached} of ${reach.length} receive requests` }];
  if (conclusive.length < reach.length) return [{ title, state: 'note', detail: reach[0]?.verdict.reason ?? '' }];
  return [{ title, state: 'problem', detail: `${reached} of ${reach.length} receive requests` }];
}

/** The built-in checks that show whether a cluster is ready for a full run. */
const READINESS_CHECK_IDS: readonly string[] = ['node-health', 'identities', 'clock-skew', 'tls', 'balancer-parity'];

/**
 * Runs the part of `doctor` that contacts the cluster: host names, nodes, tokens, MySQL and Redis. It only reads, and causes no completion.
 * Each returned `Complaint` is one line of output, which may also say that something is fine.
 */
export async function examineCluster(cluster: Cluster, signal: AbortSignal): Promise<readonly Complaint[]> {
  const readinessChecks = allChecks.filter(({ id }) => READINESS_CHECK_IDS.includes(id));
  const readOnly: Cluster = { ...cluster, allow: [], waivers: [] };
  const traffic = trafficCheck(cluster);
  const [resolutions, { view }] = await Promise.all([
    resolveHostNames(cluster),
    runChecks({ cluster: readOnly, checks: [...readinessChecks, ...storeChecks, traffic], signal }),
  ]);
  const stores = storeChecks.map(({ id, title, layer }): Complaint => {
    const result = view.cells.find(({ cell }) => cell.check === id)?.verdict;
    if (result !== undefined) return storeComplaint(id, title, result);
    const why = view.record.planned?.notApplicable.find(({ check }) => check === id)?.why ?? 'not tested';
    return { title: layer === 'database' ? 'MySQL' : 'Redis', state: 'note', detail: why };
  });
  return [
    ...nameComplaints(cluster, resolutions),
    ...sameNodeComplaints(cluster, resolutions),
    ...cluster.nodes.map(({ id }) => nodeComplaint(id, view.cells)),
    ...caseComplaints(
      view.cells.filter(({ cell }) => cell.check === 'tls'),
      ({ node, entry, part }) =>
        node === undefined
          ? `certificate of ${entry === undefined ? `neighbour ${part}` : 'the balancer'}`
          : `${part === undefined ? 'certificate' : 'TLS'} of ${node}`,
    ),
    ...caseComplaints(
      view.cells.filter(({ cell }) => cell.check === 'clock-skew'),
      ({ node, part }) => `clock of ${node ?? part}`,
    ),
    ...caseComplaints(
      view.cells.filter(({ cell }) => cell.check === 'balancer-parity' && cell.part === 'reach'),
      ({ node }) => `balancer to ${node}`,
    ),
    ...reachComplaints(cluster, view.cells),
    ...cluster.identities.map(({ id }) => tokenComplaint(id, view.cells)),
    ...authenticationComplaints(view.cells),
    // A missing or rejected account is reported once, even if several checks need it.
    ...stores.filter(({ detail }, index) => stores.findIndex((other) => other.detail === detail) === index),
    ...trafficComplaints(view.cells.find(({ cell }) => cell.check === traffic.id)?.verdict, cluster),
  ];
}

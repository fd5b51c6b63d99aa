import { allChecks } from '../../checks/registry.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { TestResult } from '../../model/test-result.js';
import { runChecks } from '../../run/run-checks.js';
import type { Complaint } from './complaint.js';
import { nameComplaints, resolveAll, sameNodeComplaints } from './host-names.js';
import { linesToCopy, storeChecks } from './store-checks.js';
import { authenticationComplaints, tokenComplaint } from './tokens.js';
import { trafficCheck, trafficComplaints } from './traffic/traffic-check.js';

const stateOf = (status: TestResult['status']): Complaint['state'] =>
  status === 'pass' ? 'ok' : status === 'fail' || status === 'unknown' ? 'problem' : 'note';

/** A node answers where any of its test cases was judged on an answer. */
function nodeComplaint(node: string, cases: readonly JudgedCase[]): Complaint {
  const own = cases.filter(({ cell }) => cell.node === node && cell.check === 'node-health');
  const bad = own.find(({ verdict }) => verdict.status !== 'pass' && verdict.status !== 'not-applicable');
  if (own.length === 0) return { title: `node ${node}`, state: 'note', detail: 'not tested: it is drained' };
  return bad === undefined
    ? { title: `node ${node}`, state: 'ok', detail: 'responds to /health' }
    : { title: `node ${node}`, state: 'problem', detail: bad.verdict.reason };
}

/** Things that fail nothing today: what their findings call a warning. */
const WARNINGS: readonly string[] = ['certificate-expires-soon', 'tls-differs'];

/** What a check says of each of its test cases, as far as anything was judged. */
function caseComplaints(cases: readonly JudgedCase[], titleOf: (testCase: JudgedCase['cell']) => string): readonly Complaint[] {
  return cases
    .filter(({ verdict }) => verdict.status !== 'not-evaluated' && verdict.status !== 'not-applicable')
    .map(({ cell, verdict }) => ({
      title: titleOf(cell),
      state: WARNINGS.includes(verdict.code) ? 'note' : stateOf(verdict.status),
      detail: cell.check === 'clock-skew' && verdict.status === 'pass' ? 'in sync' : verdict.reason,
    }));
}

/** What a check of the doctor's own says of a store. */
function storeComplaint(id: string, title: string, result: TestResult): Complaint {
  const copy = linesToCopy(result);
  const lines = copy.length === 0 ? {} : { copy };
  return { title: id, state: stateOf(result.status), detail: result.status === 'pass' ? title : result.reason, ...lines };
}

/** A balancer that reaches one node only is none. */
function reachComplaints({ nodes, entry }: Cluster, cases: readonly JudgedCase[]): readonly Complaint[] {
  const reach = cases.filter(({ cell }) => cell.check === 'balancer-parity' && cell.part === 'reach');
  if (entry === undefined || nodes.length < 2 || reach.length === 0) return [];
  const title = 'nodes behind the balancer';
  const told = reach.filter(({ verdict }) => verdict.status === 'pass' || verdict.status === 'fail');
  const reached = reach.filter(({ verdict }) => verdict.status === 'pass').length;
  if (reached > 1) return [{ title, state: 'ok', detail: `${reached} of ${reach.length} receive requests` }];
  if (told.length < reach.length) return [{ title, state: 'note', detail: reach[0]?.verdict.reason ?? '' }];
  return [{ title, state: 'problem', detail: `${reached} of ${reach.length} receive requests` }];
}

/** Checks whose test cases say whether a cluster is fit to be looked at. */
const LOOKED_AT: readonly string[] = ['node-health', 'identities', 'clock-skew', 'tls', 'balancer-parity'];

/** Looks at a cluster without changing anything in it or causing a completion: nodes, tokens, stores. */
export async function examineCluster(cluster: Cluster, signal: AbortSignal): Promise<readonly Complaint[]> {
  const sent = allChecks.filter(({ id }) => LOOKED_AT.includes(id));
  const readOnly: Cluster = { ...cluster, allow: [], waivers: [] };
  const traffic = trafficCheck(cluster);
  const [names, { view }] = await Promise.all([
    resolveAll(cluster),
    runChecks({ cluster: readOnly, checks: [...sent, ...storeChecks, traffic], signal }),
  ]);
  const stores = storeChecks.map(({ id, title, layer }): Complaint => {
    const result = view.cells.find(({ cell }) => cell.check === id)?.verdict;
    if (result !== undefined) return storeComplaint(id, title, result);
    const why = view.record.planned?.notApplicable.find(({ check }) => check === id)?.why ?? 'not tested';
    return { title: layer === 'database' ? 'MySQL' : 'Redis', state: 'note', detail: why };
  });
  return [
    ...nameComplaints(cluster, names),
    ...sameNodeComplaints(cluster, names),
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
    // What is missing or rejected is said once, however many checks need it.
    ...stores.filter(({ detail }, at) => stores.findIndex((one) => one.detail === detail) === at),
    ...trafficComplaints(view.cells.find(({ cell }) => cell.check === traffic.id)?.verdict, cluster),
  ];
}

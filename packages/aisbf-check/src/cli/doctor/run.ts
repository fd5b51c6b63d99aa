import satisfies from 'semver/functions/satisfies.js';
import { loadOwnChecks } from '../../checks/own/load-own-checks.js';
import { allChecks } from '../../checks/registry.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import { CLUSTER_VARIABLE } from '../../cluster-file/find-cluster-file.js';
import { findFileToTest } from '../../cluster-file/inside-lab.js';
import { loadClusterFile } from '../../cluster-file/load.js';
import { ClusterFileError, formatProblem } from '../../cluster-file/problem.js';
import { withProxy } from '../../cluster-file/with-proxy.js';
import { packageInfo } from '../../model/package-info.js';
import { styleOf } from '../../report/style.js';
import { terminalText } from '../../report/terminal-text.js';
import { idsOf } from '../../run/selected.js';
import { onInterrupt } from '../process/interrupt.js';
import { type Io, reportStyle } from '../process/io.js';
import { loadCommandPackage } from '../registry/command-packages.js';
import { NotInstalled } from '../registry/not-installed.js';
import type { Complaint } from './complaint.js';
import { examineCluster } from './examine-cluster.js';
import { proxyComplaints } from './proxy.js';
import { specComplaints } from './specs.js';

const INTERRUPTED: Complaint = { title: 'interrupted', state: 'problem', detail: 'the cluster was not examined; run doctor again' };

export interface DoctorOptions {
  readonly cluster?: string;
  readonly proxy?: string;
  readonly json?: true;
  readonly lab?: false;
}

const MARK = { ok: '✓', problem: '✗', note: '–' } as const;

const SPECS_HINT = "# Paste these into a spec file. The counts include the chats of aisbf-check, except the test user's.";

function checkNodeVersion(): Complaint {
  const { engines } = packageInfo();
  const isSupported = satisfies(process.versions.node, engines.node);
  const requiredVersion = engines.node.replace(/^>=(\S+)$/, '$1 or newer');
  return {
    title: 'Node',
    state: isSupported ? 'ok' : 'problem',
    detail: `${process.versions.node}, requires ${requiredVersion}`,
  };
}

async function checkLabPrerequisites({ cwd }: Io): Promise<readonly Complaint[]> {
  try {
    const labPackage = await loadCommandPackage('lab', cwd, 'doctor');
    return (await labPackage?.examine()) ?? [];
  } catch (error) {
    if (!(error instanceof NotInstalled)) throw error;
    return [{ title: 'lab', state: 'note', detail: `not installed: ${error.install}` }];
  }
}

/** The package that sends alerts knows which addresses it can use. Without it, nothing reads `notify`. */
async function checkNotify(cluster: Cluster, { cwd }: Io): Promise<readonly Complaint[]> {
  if (cluster.notify === undefined) return [];
  try {
    return (await (await loadCommandPackage('nightly', cwd, 'doctor'))?.examine(cluster)) ?? [];
  } catch (error) {
    if (!(error instanceof NotInstalled)) throw error;
    return [];
  }
}

async function findOptionalClusterFile(options: DoctorOptions, io: Io): Promise<string | undefined> {
  try {
    return await findFileToTest({ option: options.cluster, env: io.env, cwd: io.cwd });
  } catch (error) {
    const wasNamed = options.cluster !== undefined || (io.env[CLUSTER_VARIABLE] ?? '') !== '';
    if (error instanceof ClusterFileError && !wasNamed) return undefined;
    throw error;
  }
}

async function checkCluster(options: DoctorOptions, io: Io): Promise<readonly Complaint[]> {
  const file = await findOptionalClusterFile(options, io);
  if (file === undefined) {
    return [
      {
        title: 'cluster file',
        state: 'note',
        detail: 'none here: write one with aisbf-check init, or name one with --cluster FILE',
      },
    ];
  }
  const customChecks = await loadOwnChecks(file);
  const fileProblems: Complaint[] = [];
  const checkIds = idsOf([...allChecks, ...customChecks]);
  const loaded = await loadClusterFile(file, {
    env: io.env,
    cwd: io.cwd,
    checks: checkIds,
    warn: (problem) =>
      fileProblems.push({ title: 'cluster file', state: problem.needsNoRepair ? 'note' : 'problem', detail: formatProblem(problem, file) }),
  });
  const cluster = withProxy(loaded, options.proxy, io.env);
  using interrupt = onInterrupt(io.stderr);
  const examined = await examineCluster(cluster, interrupt.signal);
  return [
    ...(fileProblems.some(({ state }) => state === 'problem') ? [] : [{ title: 'cluster file', state: 'ok', detail: file } as const]),
    ...fileProblems,
    ...customChecks.map(({ id, title }): Complaint => ({ title: `own check ${id}`, state: 'ok', detail: title })),
    ...(await specComplaints(cluster, file, io.cwd)),
    ...proxyComplaints(cluster, io.env),
    ...(await checkNotify(cluster, io)),
    ...(interrupt.signal.aborted ? [INTERRUPTED] : examined),
  ];
}

function render(complaints: readonly Complaint[], color: boolean): string {
  const style = styleOf(color);
  const paint = { ok: style.green, problem: style.red, note: style.dim };
  const width = Math.max(...complaints.map(({ title }) => title.length));
  return complaints
    .flatMap(({ title, state, detail, copy = [], specs = [] }) => {
      const statusLine = `${paint[state](MARK[state])} ${title.padEnd(width)}  ${detail}`;
      const commandLines = copy.length === 0 ? [] : ['run this, with the host of the account:', ...copy];
      // Indentation has a meaning in YAML, so these lines begin in the first column.
      const yamlLines = specs.length === 0 ? [] : ['', SPECS_HINT, ...specs, ''];
      return [statusLine, ...commandLines.map((line) => `    ${line}`), ...yamlLines];
    })
    .map((line) => `${line}\n`)
    .join('');
}

/** Runs `doctor`. Exits 1 if it finds a problem, or if there is no cluster file and no lab could run either. */
export async function runDoctor(options: DoctorOptions, io: Io): Promise<void> {
  const [labLines, clusterLines] = await Promise.all([options.lab === false ? [] : checkLabPrerequisites(io), checkCluster(options, io)]);
  const complaints = [checkNodeVersion(), ...clusterLines, ...labLines];
  io.stdout.write(options.json ? `${JSON.stringify(complaints, null, 2)}\n` : terminalText(render(complaints, reportStyle(io).color)));
  // Without a cluster file, `checkCluster` returns a single note.
  const lacksClusterFile = clusterLines.length === 1;
  const canRunLab = labLines.some(({ state }) => state === 'ok');
  const hasNothingToTest = lacksClusterFile && !canRunLab;
  const hasProblem = complaints.some(({ state }) => state === 'problem');
  io.end(hasNothingToTest || hasProblem ? 1 : 0);
}

import { declaringFileOf, readClusterSource } from '../../cluster-file/declaring-file.js';
import { shortageOf } from '../../cluster-file/dns-names.js';
import { durationMs } from '../../model/duration.js';
import { rolloutText } from '../../report/rollout-text.js';
import { terminalText } from '../../report/terminal-text.js';
import { type Subject, subjectOf } from '../../run/run-checks.js';
import { type Waited, waitForNodes } from '../../run/wait-for-nodes.js';
import { readShortForms } from '../../specs/file/read-short-forms.js';
import { testFilesOf } from '../../specs/file/spec-entries.js';
import { throwWithEnvAdvice } from '../unset-variables.js';
import { vitePath } from '../vite-path.js';
import type { RunJob } from './protocol.js';
import { type RunScope, runScopeOf } from './run-scope.js';

async function afterRollout(subject: Subject, wait: string | undefined, signal: AbortSignal): Promise<Subject & Waited> {
  if (wait === undefined) return subject;
  // Vitest shows notices only after the run, so these lines go to its stderr.
  const say = (line: string): void => void process.stderr.write(`${line}\n`);
  return { ...subject, ...(await waitForNodes(subject.cluster, { waitMs: durationMs(wait), signal, say })) };
}

/** Routes and consistency items are tests at their lines here, even if the cluster file names no spec. */
async function withShortForms(subject: Subject, clusterFile: string): Promise<Subject> {
  if (subject.cluster.shortForms !== undefined) return subject;
  const source = await declaringFileOf(await readClusterSource(clusterFile, process.cwd()));
  return { ...subject, cluster: { ...subject.cluster, shortForms: readShortForms(source, subject.cluster) } };
}

function assertCanRun({ cluster }: Subject, { allSpecs }: RunScope, { isWatching, knownFiles, options }: RunJob): void {
  // In watch mode a new file gets a run of its own.
  const unknown = isWatching ? undefined : allSpecs.find(({ file }) => knownFiles?.has(file) === false);
  if (unknown !== undefined)
    throw new Error(
      `Failed to run the tests of ${unknown.file}: they were declared after Vitest had listed its files. Please write them before Vitest starts.`,
    );
  const [shortage] = cluster.dns?.flatMap((name) => shortageOf(name) ?? []) ?? [];
  if (cluster.nodes.length === 0)
    throw new Error(
      `Failed to find a node: ${shortage}. Please look up the name on this machine, or set the option wait to '5m' during a rollout.`,
    );
  if (allSpecs.length === 0)
    throw new Error(`Failed to find a spec: ${options.cluster} names none. Please add the line "specs: [specs/]", and a spec file there.`);
}

/** Returns the cluster and its checks, the tests that Vitest has selected, and the warnings for the user. */
export async function loadRun(job: RunJob, signal: AbortSignal) {
  const { cluster, allow, proxy, wait } = job.options;
  const warnings: string[] = [];
  const onWarning = (text: string): void => void warnings.push(terminalText(`Warning: ${text}`));
  // `vitest list` announces no file.
  const isDryRun = job.files.length === 0 && wait === undefined;
  const declared = await subjectOf({ cluster, allow, proxy, onWarning, isDryRun }).catch(throwWithEnvAdvice);
  const subject = await afterRollout(await withShortForms(declared, cluster), wait, signal);
  const rolloutNote = rolloutText(subject.rollout);
  if (rolloutNote !== undefined) warnings.push(rolloutNote);
  const scope = runScopeOf(subject, vitePath((await testFilesOf(cluster)).declaringFile), job);
  if (!signal.aborted) assertCanRun(subject, scope, job);
  return { ...subject, scope, warnings, onWarning };
}

import { basename, join, resolve } from 'node:path';
import process from 'node:process';
import { type Assessment, allChecks, assess, type RunRecord } from 'aisbf-check';
import { type Io, shortPath } from 'aisbf-check/commands';
import { readNamedRecord } from 'aisbf-check/runs';
import { LabUsageError } from '../errors.js';
import type { EngineName, NodeKindName } from '../lab-options.js';
import { anonymise } from '../reproduce/anonymise.js';
import { minimiseReproduction } from '../reproduce/minimise.js';
import { labShapeFromRun } from '../reproduce/recorded-shape.js';
import { type ReproductionTrial, type Search, searchFaults } from '../reproduce/search.js';
import { writeReproduction } from '../reproduce/write-reproduction.js';

// A run record holds the requests and responses of one run of the checker. `reproduce` rebuilds the recorded cluster as a lab and runs
// trials in it. Each trial injects some faults and compares the lab's failures and findings (diagnosed problems) with the recorded ones.

/** The options of `aisbf-check reproduce` as commander reads them. */
export interface ReproduceCommandOptions {
  readonly out?: string;
  readonly engine: EngineName;
  readonly nodeKind: NodeKindName;
  /** The time limit of the search, in minutes. */
  readonly within: number;
  /** Removes the parts of the lab that the failure does not need. */
  readonly minimise?: true;
  /** Chooses faults only by what fails and where, not by the ids of the findings. */
  readonly byComparison?: true;
  readonly anonymise?: true;
  readonly json?: true;
}

/** Similarity to the record runs from 0 to 1. A trial counts as an alternative if it is within this distance of the best trial. */
const SIMILARITY_TOLERANCE = 0.05;

function describeMatch({ likeness }: ReproductionTrial): string {
  const { same: reproduced, of: recorded, more: additional } = likeness;
  return `${reproduced} of ${recorded} failures${additional === 0 ? '' : `, and ${additional} that the record does not have`}`;
}

function trialLine(trial: ReproductionTrial): string {
  const faults = trial.faults.join(' with ');
  if (trial.failed !== undefined) return `${faults}: not tried: ${trial.failed}`;
  return `${faults}: ${describeMatch(trial)}${trial.findsTheSame ? '; the same finding' : ''}`;
}

const defaultFolder = (recordPath: string, cwd: string): string =>
  join(cwd, 'reports', `reproduce-${basename(recordPath).replace(/\.ndjson$/, '')}`);

/** Returns the other trials that match the record almost as well as the best trial. Their faults could be the cause too. */
function alternativesIn({ best, trials }: Search): readonly ReproductionTrial[] {
  // `likeness.share` is a trial's similarity. `findsTheSame` means that the trial led to the findings of the record.
  const minSimilarity = (best?.likeness.share ?? 1) - SIMILARITY_TOLERANCE;
  return trials.filter((trial) => trial !== best && trial.findsTheSame && trial.likeness.share >= minSimilarity);
}

function formatResult(search: Search, folder: string): string {
  const { best } = search;
  if (best === undefined) {
    return 'No fault of the lab fails as this record does. `aisbf-check lab --from RECORD` starts a healthy cluster of its shape.\n';
  }
  const [alternative] = alternativesIn(search);
  return [
    `FAULT  ${best.faults.join(' with ')}`,
    `  reproduces   ${describeMatch(best)}`,
    `  finding      ${best.findsTheSame ? 'the same as in the record' : `another one: ${best.found.join('; ') || 'none'}`}`,
    ...(alternative === undefined ? [] : [`  or           ${trialLine(alternative)}`]),
    `  start it     aisbf-check lab --from ${folder}`,
    `  test it      npx vitest run ${join(folder, 'repro.test.ts')}`,
    '',
  ].join('\n');
}

/**
 * Evaluates the record. A record may merge runs from several network locations (vantages). A lab can imitate only one location, so the
 * run with the most failed test cases is used.
 */
function assessWorstVantage(record: RunRecord): Assessment {
  const vantageRecords = record.merged?.by === 'vantage' ? record.merged.parts : [record];
  const assessments = vantageRecords.map((vantageRecord) => assess(vantageRecord, allChecks, { now: new Date() }));
  const countFailures = ({ view: { cells: testCases } }: Assessment): number =>
    testCases.filter(({ verdict }) => verdict.status === 'fail').length;
  return assessments.reduce((worst, next) => (countFailures(next) > countFailures(worst) ? next : worst));
}

/**
 * Implements `aisbf-check reproduce`: rebuilds the cluster of a run record as a lab, searches for the fault that makes it fail in the
 * same way, and writes a folder with a test.
 * @returns 0 if the lab leads to the same finding, otherwise 1
 */
export async function reproduce(path: string, options: ReproduceCommandOptions, { stdout, stderr }: Io): Promise<number> {
  const log = (line: string): void => void stderr.write(`reproduce: ${line}\n`);
  const assessment = assessWorstVantage(await readNamedRecord(path, process.cwd()));
  const { vantage } = assessment.view.record.started;
  if (vantage !== undefined) log(`as it was seen from ${vantage}`);
  if (assessment.document.findings.length === 0) {
    const why =
      assessment.document.verdict === 'unknown' ? 'the run was inconclusive, as `aisbf-check judge` shows' : 'nothing is wrong in it';
    throw new LabUsageError(
      `Failed to reproduce ${path}: ${why}. Please name the record of a run with a finding, or start a healthy lab of its shape with \`aisbf-check lab --from ${path}\`.`,
    );
  }
  // The shape describes the cluster's nodes, identities and routes. Its `madeUp` lists what the lab had to invent.
  const originalShape = labShapeFromRun(assessment.view);
  const { recorded, shape } = options.anonymise ? anonymise(assessment, originalShape) : { recorded: assessment, shape: originalShape };
  const { document } = recorded;
  const { nodes, identities, routes } = shape.spec;
  log(
    `${nodes.length} nodes, ${identities.length} identities, ${routes.length} routes; ${document.findings.map(({ title }) => title).join('; ')}`,
  );
  if (shape.madeUp.length > 0) log(`not in the record, so the lab's own: ${shape.madeUp.join('; ')}`);
  const { engine, nodeKind, within, byComparison } = options;
  const searchOptions = { engine, nodeKind, withinMs: within * 60_000, byFinding: byComparison !== true };
  const search = await searchFaults(recorded, shape, searchOptions, (trial) => log(trialLine(trial)));
  const folder = resolve(options.out ?? defaultFolder(path, process.cwd()));
  const { best } = search;
  const [finding] = document.findings;
  const shouldMinimise = options.minimise === true && best?.findsTheSame === true && finding !== undefined;
  const logReduction = (line: string): void => log(`still fails with ${line}`);
  const minimal = shouldMinimise
    ? await minimiseReproduction(shape, best.faults, finding, best.checks ?? finding.checks, searchOptions, logReduction)
    : undefined;
  if (best !== undefined) {
    const finalShape = { ...shape, spec: minimal?.spec ?? shape.spec };
    await writeReproduction(folder, finalShape, best, document, minimal?.checks ?? best.checks);
  }
  const displayPath = shortPath(folder, process.cwd());
  const result = {
    version: 1,
    best: best ?? null,
    trials: search.trials,
    madeUp: shape.madeUp,
    folder: best === undefined ? null : displayPath,
  };
  stdout.write(options.json ? `${JSON.stringify(result, null, 2)}\n` : formatResult(search, displayPath));
  return best?.findsTheSame === true ? 0 : 1;
}

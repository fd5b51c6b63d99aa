import { basename, join, resolve } from 'node:path';
import process from 'node:process';
import { type Assessment, allChecks, assess, type RunRecord } from 'aisbf-check';
import { type Io, shortPath } from 'aisbf-check/commands';
import { readNamedRecord } from 'aisbf-check/runs';
import { LabUsageError } from '../errors.js';
import type { EngineName, NodeKindName } from '../lab-options.js';
import { anonymise } from '../reproduce/anonymise.js';
import { minimise } from '../reproduce/minimise.js';
import { recordedShape } from '../reproduce/recorded-shape.js';
import { type Search, searchFaults, type Trial } from '../reproduce/search.js';
import { writeReproduction } from '../reproduce/write-reproduction.js';

/** The options of `aisbf-check reproduce` as commander reads them. */
export interface ReproduceCommandOptions {
  readonly out?: string;
  readonly engine: EngineName;
  readonly nodeKind: NodeKindName;
  /** The time limit of the search, in minutes. */
  readonly within: number;
  readonly minimise?: true;
  readonly byComparison?: true;
  readonly anonymise?: true;
  readonly json?: true;
}

const describeMatch = ({ likeness: { same, of, more } }: Trial): string =>
  `${same} of ${of} failures${more === 0 ? '' : `, and ${more} that the record does not have`}`;

const trialLine = (trial: Trial): string =>
  trial.failed === undefined
    ? `${trial.faults.join(' with ')}: ${describeMatch(trial)}${trial.findsTheSame ? '; the same finding' : ''}`
    : `${trial.faults.join(' with ')}: not tried: ${trial.failed}`;

const folderFor = (record: string, cwd: string): string => join(cwd, 'reports', `reproduce-${basename(record).replace(/\.ndjson$/, '')}`);

/** Returns the other faults that match the record almost as well as the best one, so that the record cannot rule them out. */
const alternativesIn = ({ best, trials }: Search): readonly Trial[] =>
  trials.filter((trial) => trial !== best && trial.findsTheSame && trial.likeness.share >= (best?.likeness.share ?? 1) - 0.05);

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

/** Assesses the record. A lab has one vantage point, so a record with several is reduced to the one with the most failures. */
function assessWorstVantage(record: RunRecord): Assessment {
  const vantageRecords = record.merged?.by === 'vantage' ? record.merged.parts : [record];
  const assessments = vantageRecords.map((place) => assess(place, allChecks, { now: new Date() }));
  const countFailures = ({ view }: Assessment): number => view.cells.filter(({ verdict }) => verdict.status === 'fail').length;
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
  const originalShape = recordedShape(assessment.view);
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
  const folder = resolve(options.out ?? folderFor(path, process.cwd()));
  const { best } = search;
  const [finding] = document.findings;
  const shouldMinimise = options.minimise === true && best?.findsTheSame === true && finding !== undefined;
  const minimal = shouldMinimise
    ? await minimise(shape, best.faults, finding, best.checks ?? finding.checks, searchOptions, (line) => log(`still fails with ${line}`))
    : undefined;
  if (best !== undefined)
    await writeReproduction(folder, { ...shape, spec: minimal?.spec ?? shape.spec }, best, document, minimal?.checks ?? best.checks);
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

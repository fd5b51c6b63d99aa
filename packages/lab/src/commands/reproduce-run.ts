import { basename, join, resolve } from 'node:path';
import process from 'node:process';
import { type Assessment, allChecks, assess, type RunRecord } from 'aisbf-check';
import { type Io, shortPath } from 'aisbf-check/commands';
import { readNamedRecord } from 'aisbf-check/runs';
import { LabUsageError } from '../errors.js';
import type { EngineName, NodeKindName } from '../lab-options.js';
import { anonymise } from '../reproduce/anonymise.js';
import { minimiseReproduction } from '../reproduce/minimise.js';
import { describeNodeRoutes } from '../reproduce/node-routes.js';
import { planReproduction } from '../reproduce/plan-reproduction.js';
import { resultText, trialLine } from '../reproduce/result-text.js';
import { searchFaults } from '../reproduce/search.js';
import { findingsOfChecks } from '../reproduce/trial.js';
import { writeReproduction } from '../reproduce/write-reproduction.js';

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

const defaultFolder = (recordPath: string, cwd: string): string =>
  join(cwd, 'reports', `reproduce-${basename(recordPath).replace(/\.ndjson$/, '')}`);

/** A lab can imitate only one vantage, so the one with the most failed test cases is used. */
function assessWorstVantage(record: RunRecord): Assessment {
  const vantageRecords = record.merged?.by === 'vantage' ? record.merged.parts : [record];
  const assessments = vantageRecords.map((vantageRecord) => assess(vantageRecord, allChecks, { now: new Date() }));
  const countFailures = ({ view }: Assessment): number => view.cells.filter(({ verdict }) => verdict.status === 'fail').length;
  return assessments.reduce((worst, next) => (countFailures(next) > countFailures(worst) ? next : worst));
}

/** @returns 0 if the lab leads to the same finding, otherwise 1 */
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
  const plan = planReproduction(assessment);
  const { recorded, shape, leftOut } = options.anonymise ? anonymise(plan.recorded, plan.shape, plan.leftOut) : plan;
  const { document } = recorded;
  const { nodes, identities, routes } = shape.spec;
  log(
    `${nodes.length} nodes, ${identities.length} identities, ${routes.length} routes; ${document.findings.map(({ title }) => title).join('; ')}`,
  );
  if (shape.madeUp.length > 0) log(`not in the record, so the lab's defaults apply: ${shape.madeUp.join('; ')}`);
  const { engine, nodeKind, within, byComparison } = options;
  const searchOptions = { engine, nodeKind, withinMs: within * 60_000, byFinding: byComparison !== true };
  const isReproducible = shape.spec.specs !== undefined || findingsOfChecks(document).length > 0;
  const search = isReproducible ? await searchFaults(recorded, shape, searchOptions, (trial) => log(trialLine(trial))) : undefined;
  const folder = resolve(options.out ?? defaultFolder(path, process.cwd()));
  const { best, spec = shape.spec, trials = [], untried = 0 } = search ?? {};
  const finding = best?.finding ?? findingsOfChecks(document)[0];
  if (best !== undefined && finding !== undefined) {
    const logReduction = (line: string): void => log(`still fails with ${line}`);
    const minimal =
      options.minimise === true && best.findsTheSame
        ? await minimiseReproduction({ ...shape, spec }, best.faults, finding, best.checks ?? finding.checks, searchOptions, logReduction)
        : undefined;
    await writeReproduction(
      folder,
      { ...shape, spec: minimal?.spec ?? spec },
      best,
      { findings: [finding] },
      minimal?.checks ?? best.checks,
    );
  }
  const displayPath = shortPath(folder, process.cwd());
  const result = {
    version: 1,
    best: best ?? null,
    trials,
    untried,
    routes: describeNodeRoutes(spec),
    leftOut,
    madeUp: shape.madeUp,
    folder: best === undefined ? null : displayPath,
  };
  stdout.write(options.json ? `${JSON.stringify(result, null, 2)}\n` : resultText(search, leftOut, displayPath));
  return best?.findsTheSame === true ? 0 : 1;
}

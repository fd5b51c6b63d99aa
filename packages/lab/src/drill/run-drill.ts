import { loadCluster } from 'aisbf-check';
import { omitUndefined } from '../omit-undefined.js';
import { writeClusterFile } from '../scenarios/scenario-lab.js';
import { startLab } from '../start-lab.js';
import { adviceFor } from './advice.js';
import { DrillLab } from './drill-lab.js';
import { asWritten, isStreamed, type Spec, throughBalancer } from './drill-specs.js';
import type { DrillPlan, PlannedRow } from './plan.js';
import { type Measurement, rehearse } from './rehearse.js';
import { type DrillCell, type DrillReport, type DrillRow, exitCodeOf, type Outcome, worstOf } from './report.js';
import { showCommand } from './show-command.js';
import { trySymptoms } from './symptoms.js';

const NOT_IN_LAB: Outcome = { status: 'unknown', reason: "the route is in a user's rows of the database, which the lab does not have" };

/** Adds the streamed form of each plain spec and the reverse, where that form works without an outage. */
async function withOtherMode(drill: DrillLab, written: readonly Spec[]): Promise<{ specs: readonly Spec[]; notes: readonly string[] }> {
  const notes: string[] = [];
  let others = written.flatMap((spec) =>
    [throughBalancer(spec, !isStreamed(spec))].filter((other) => isStreamed(other) !== isStreamed(spec)),
  );
  for (const node of drill.plan.nodes) {
    using _pinned = drill.pin(node);
    const outcomes = await drill.runApart(others);
    for (const [name, { status, streamed, reason, httpStatus = 0 }] of outcomes) {
      const why = httpStatus >= 400 ? `status ${httpStatus}` : reason;
      if (status !== 'pass')
        notes.push(`"${name}" was not drilled ${streamed ? 'streamed' : 'plain'}, because that fails without any outage: ${why}`);
    }
    others = others.filter(({ name }) => outcomes.get(name)?.status === 'pass');
  }
  return { specs: [...written.map((spec) => throughBalancer(spec, isStreamed(spec))), ...others], notes };
}

function rowOf(plan: DrillPlan, { spec, label, isDrilled }: PlannedRow, healthy: Outcome, measurements: readonly Measurement[]): DrillRow {
  const row = { name: spec.name, label, severity: spec.severity };
  if (healthy.status !== 'pass') return { ...row, healthy: { ...healthy, command: showCommand(plan, spec, healthy) }, cells: [] };
  const ofSpec = measurements.filter((measured) => measured.spec === spec.name);
  const cells = plan.outages.map((outage): DrillCell => {
    const outcome = worstOf(ofSpec.filter((measured) => measured.outage === outage).map((measured) => measured.outcome));
    const cell = { outage: outage.name, required: spec.survives?.includes(outage.kind) === true, ...outcome };
    if (outcome.status !== 'fail') return cell;
    return {
      ...cell,
      ...omitUndefined({ advice: adviceFor(plan.lab, spec, outage, outcome) }),
      command: showCommand(plan, spec, outcome, outage),
    };
  });
  return { ...row, healthy, cells: isDrilled ? cells : [] };
}

/** Starts the lab of a plan, runs the specs without an outage, in each outage and with each symptom, and stops the lab. */
export async function runDrill(plan: DrillPlan): Promise<DrillReport> {
  const startedAt = performance.now();
  await using lab = await startLab(plan.labOptions);
  const drill = new DrillLab(lab, plan, await loadCluster(await writeClusterFile(lab, plan.userFile), lab.env));

  drill.announce('no outage');
  const healthy = await drill.runApart(plan.rows.filter(({ isInLab }) => isInLab).map(({ spec }) => asWritten(spec)));
  const passing = plan.rows.filter(({ spec }) => healthy.get(spec.name)?.status === 'pass');
  const drilled = passing.filter(({ isDrilled }) => isDrilled).map(({ spec }) => spec);
  const { specs, notes } = await withOtherMode(drill, drilled);

  const measurements: Measurement[] = [];
  for await (const measurement of rehearse(drill, specs)) measurements.push(measurement);
  const passingSpecs = passing.map(({ spec }) => asWritten(spec));
  const symptoms = plan.hasSymptoms && passing.length > 0 ? await trySymptoms(drill, passingSpecs) : [];

  const rows = plan.rows.map((row) => rowOf(plan, row, healthy.get(row.spec.name) ?? NOT_IN_LAB, measurements));
  return {
    exitCode: exitCodeOf(rows),
    lab: { nodeKind: lab.nodeKind, release: lab.spec.release, engine: lab.engine, nodes: lab.nodes.length, balancer: 'lab' },
    notes: [...plan.notes, ...notes],
    outages: plan.outages,
    rows,
    symptoms,
    durationMs: Math.round(performance.now() - startedAt),
  };
}

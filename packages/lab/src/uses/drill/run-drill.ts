import { loadCluster } from 'aisbf-check/runs';
import { groupBy, range } from 'es-toolkit';
import { startLab } from '../../api/start-lab.js';
import { omitUndefined } from '../../support/omit-undefined.js';
import { writeClusterFile } from '../scenarios/scenario-lab.js';
import { adviceFor, memberAdvice, unknownNameSentences } from './advice.js';
import { DrillLab } from './drill-lab.js';
import { hasChat, isStreamed } from './drill-specs.js';
import type { DrillPlan } from './plan.js';
import type { PlannedRow } from './plan-rows.js';
import { Progress, type Step } from './progress.js';
import { type Measurement, outagesInLanes, rehearse } from './rehearse.js';
import { type DrillCell, type DrillReport, type DrillRow, exitCodeOf, type Outage, type Outcome, worstOf } from './report.js';
import { otherModeNotes } from './sentences.js';
import { showCommand } from './show-command.js';
import { asWritten, inBothModes } from './spec-forms.js';
import { endedBeforeProviders, notMeasured } from './stubs.js';
import { SYMPTOM_COUNT, trySymptoms } from './symptoms.js';

/** A released node serves one chat at a time, but a fake one lets the waits of several overlap. */
const FAKE_NODE_LIMITS = { perNode: 8 };
const BROKEN_STREAM_ADVICE =
  'Its stream fails without any outage too. If no application streams this route, give it expect: { streaming: false }.';
const NOT_IN_LAB: Outcome = {
  status: 'unknown',
  reason: 'this route belongs to a user and is stored in your database, so the lab does not have it',
};

function stepsOf(plan: DrillPlan): readonly Step[] {
  const { rows, outages, nodes, hasSymptoms } = plan;
  const drilled = rows.filter(({ isDrilled, stubs }) => isDrilled && stubs.length === 0);
  const stepOf = ({ kind, target }: Outage): Step =>
    kind === 'node' || kind === 'mysql' || kind === 'redis'
      ? { kind, specs: drilled.length }
      : { kind: 'provider', specs: drilled.filter(({ upstreams }) => upstreams.includes(target)).length };
  return [
    { kind: 'no outage', specs: rows.length },
    ...nodes.flatMap(() => outagesInLanes(plan).map(stepOf)),
    ...outages.filter(({ kind }) => kind === 'node').map(stepOf),
    ...range(hasSymptoms ? SYMPTOM_COUNT : 0).map((): Step => ({ kind: 'symptom', specs: rows.length })),
  ];
}

function healthyOf({ spec, stubs }: PlannedRow, outcome = NOT_IN_LAB): Outcome {
  return stubs.length === 0 || endedBeforeProviders(spec, outcome) ? outcome : notMeasured(stubs);
}

function cellOf(plan: DrillPlan, { spec }: PlannedRow, outage: Outage, outcome: Outcome): DrillCell {
  const cell = { outage: outage.name, required: spec.survives?.includes(outage.kind) === true, ...outcome };
  if (outcome.status !== 'fail') return cell;
  return {
    ...cell,
    ...omitUndefined({ advice: adviceFor(plan.lab, spec, outage, outcome) }),
    command: showCommand(plan, spec, outcome, outage),
  };
}

function rowOf(plan: DrillPlan, planned: PlannedRow, asWrittenOutcome: Outcome, measurements: readonly Measurement[]): DrillRow {
  const { spec, label, isDrilled, upstreams, sameRouteAs } = planned;
  const row = { name: spec.name, label, severity: spec.severity, providers: upstreams, ...omitUndefined({ sameRouteAs }) };
  const cellsFrom = (outcomeOf: (outage: Outage) => Outcome) =>
    isDrilled ? plan.outages.map((outage) => cellOf(plan, planned, outage, outcomeOf(outage))) : [];
  if (asWrittenOutcome.standIns !== undefined) return { ...row, healthy: asWrittenOutcome, cells: cellsFrom(() => asWrittenOutcome) };
  const byOutage = groupBy(measurements, ({ outage }) => outage?.fault ?? '');
  const outcomesOf = (outage?: Outage) => (byOutage[outage?.fault ?? ''] ?? []).map(({ outcome }) => outcome);
  const failedControls = outcomesOf().filter(({ status }) => status !== 'pass');
  const own = failedControls.find(({ streamed }) => streamed === isStreamed(spec));
  // The run as written reaches only the first of several members of equal weight, and the control reaches them all.
  const healthy = own?.failure === 'error' && hasChat(spec) ? own : asWrittenOutcome;
  if (healthy.status !== 'pass') {
    const advice = memberAdvice(plan.lab, spec, healthy);
    return { ...row, healthy: { ...healthy, ...omitUndefined({ advice }), command: showCommand(plan, spec, healthy) }, cells: [] };
  }
  if (own !== undefined) {
    const reason = `it does not pass through the balancer, even without an outage: ${own.reason}`;
    return { ...row, healthy, cells: cellsFrom(() => ({ status: 'unknown', reason })) };
  }
  const [otherMode] = failedControls;
  if (planned.needsStream && otherMode?.status === 'fail') {
    return { ...row, healthy, otherMode, cells: cellsFrom(() => otherMode).map((cell) => ({ ...cell, advice: BROKEN_STREAM_ADVICE })) };
  }
  return { ...row, healthy, ...omitUndefined({ otherMode }), cells: cellsFrom((outage) => worstOf(outcomesOf(outage))) };
}

/** Starts the lab of a plan, runs the specs without an outage, in each outage and with each symptom, and stops the lab. */
export async function runDrill(plan: DrillPlan): Promise<DrillReport> {
  const startedAt = performance.now();
  await using lab = await startLab(plan.labOptions);
  const loaded = await loadCluster(await writeClusterFile(lab, plan.userFile), lab.env);
  const cluster = lab.nodeKind === 'fake' ? { ...loaded, limits: { ...loaded.limits, ...FAKE_NODE_LIMITS } } : loaded;
  const drill = new DrillLab(lab, plan, cluster, new Progress(stepsOf(plan), lab.nodeKind, (line) => plan.options.log?.(line)));

  drill.progress.begin('no outage');
  const outcomes = await drill.runApart(plan.rows.filter(({ isInLab }) => isInLab).map(({ spec }) => asWritten(spec)));
  const healthy = (row: PlannedRow): Outcome => healthyOf(row, outcomes.get(row.spec.name));
  const passing = plan.rows.filter((row) => healthy(row).status === 'pass');
  const drilled = passing.filter(({ isDrilled }) => isDrilled).flatMap(({ spec }) => inBothModes(spec));
  const measurements = await rehearse(drill, drilled);
  const passingSpecs = passing.map(({ spec }) => asWritten(spec));
  const symptoms = plan.hasSymptoms && passing.length > 0 ? await trySymptoms(drill, passingSpecs) : [];

  const bySpec = groupBy(measurements, ({ spec }) => `spec ${spec}`);
  const rows = plan.rows.map((row) => rowOf(plan, row, healthy(row), bySpec[`spec ${row.spec.name}`] ?? []));
  return {
    exitCode: exitCodeOf(rows),
    lab: { nodeKind: lab.nodeKind, release: lab.spec.release, engine: lab.engine, nodes: lab.nodes.length, balancer: 'lab' },
    notes: [...plan.notes, ...rows.flatMap(otherModeNotes)],
    standIns: plan.stubs,
    unknownNames: unknownNameSentences(
      plan.lab,
      plan.nodes,
      plan.rows.filter(({ isInLab }) => isInLab).map(({ spec }) => spec),
    ),
    outages: plan.outages,
    rows,
    symptoms,
    durationMs: Math.round(performance.now() - startedAt),
  };
}

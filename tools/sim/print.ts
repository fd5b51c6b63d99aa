import { countBy, partition } from 'es-toolkit';
import { quantile } from '../../packages/aisbf-check/src/patterns/quantile.js';
import type { RunEvent } from '../../packages/aisbf-check/src/record/events.js';
import { stageCoverage } from '../../packages/aisbf-check/src/report/coverage.js';
import type { Gate } from './gate.js';
import { isUndecided, type Mistake, mistakesOf, seconds, whyPassed } from './oracle.js';

export const print = (line: string): void => void process.stdout.write(`${line}\n`);

const fieldsOf = (fields: object): string =>
  Object.entries(fields)
    .flatMap(([name, value]) => (value ? [value === true ? name : `${name}=${value}`] : []))
    .join(' ');

export function printRequest(event: RunEvent): void {
  if (event.type !== 'observed') return;
  const { atMs, durationMs, question, outcome, isRepeatAlone } = event.observation;
  const status = outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer.status : outcome.kind;
  const failure = outcome.kind === 'unanswered' ? outcome.class : status;
  const over = question.kind === 'http' && question.chat ? ` (${question.chat.kind} over ${question.chat.providers})` : '';
  print(
    `  ${atMs} +${durationMs} ${outcome.kind === 'withheld' ? outcome.because : failure}${isRepeatAlone ? ' (alone)' : ''} ${question.key}${over}`,
  );
}

export function printGate(seed: number, gate: Gate, withTestCases: boolean): void {
  const { shape, fault, hits, document, view, reads, tookMs, timeoutMs, appP95Ms } = gate;
  const readP95Ms = quantile(
    reads.map(({ durationMs }) => durationMs),
    0.95,
  );
  const figures = `${document.spent.requests} requests in ${seconds(tookMs)} of ${seconds(timeoutMs)}; p95 of GET / ${seconds(readP95Ms)}, of applications ${seconds(appP95Ms)}`;
  print(`seed ${seed}: ${mistakesOf(gate).join(', ') || 'right'}; exit ${document.exitCode}, ${figures}`);
  print(`  ${fieldsOf(shape)}${fault ? `; ${fieldsOf({ ...fault, hits })}` : ''}`);
  for (const { area, declare } of stageCoverage(view)) print(`  not tested: ${area} (${declare})`);
  const notPassed = withTestCases ? view.cases.filter(({ result }) => !['pass', 'not-applicable'].includes(result.status)) : [];
  for (const { id, result } of notPassed) print(`  ${result.status} ${id}: ${result.reason}`);
  for (const { severity, id, title, culprits } of document.findings)
    print(`  ${severity} ${id} [${culprits.map(({ level }) => level)}]: ${title}`);
}

/** What is kept of a gate for the summary. */
export interface Result {
  readonly isHealthy: boolean;
  readonly exitCode: number;
  readonly whyPassed: string | undefined;
  readonly wasCutShort: boolean;
  readonly hasTimedOut: boolean;
  readonly isUndecided: boolean;
  readonly mistakes: readonly Mistake[];
  readonly tookMs: number;
}

export const resultOf = (gate: Gate): Result => ({
  isHealthy: gate.fault === undefined,
  exitCode: gate.document.exitCode,
  whyPassed: whyPassed(gate),
  wasCutShort: gate.view.record.ended?.cutShort !== undefined,
  hasTimedOut: gate.tookMs >= gate.timeoutMs,
  isUndecided: gate.document.findings.some((finding) => isUndecided(finding, gate.fault)),
  mistakes: mistakesOf(gate),
  tookMs: gate.tookMs,
});

function summaryOf(results: readonly Result[]): string {
  const mistakes = results.flatMap((result) => result.mistakes);
  const counts = Object.entries(countBy(mistakes, String)).map(([name, count]) => `${count} ${name}`);
  const durations = results.map(({ tookMs }) => tookMs);
  return `${counts.join(', ') || 'all right'}; median ${seconds(quantile(durations, 0.5))}, p95 ${seconds(quantile(durations, 0.95))}`;
}

function printGroup(name: string, results: readonly Result[]): void {
  if (results.length === 0) return;
  const count = (matches: (result: Result) => boolean): number => results.filter(matches).length;
  print(`${results.length} ${name}: ${summaryOf(results)}`);
  for (const code of [0, 1, 2]) {
    const gates = results.filter(({ exitCode }) => exitCode === code);
    print(`  exit ${code}: ${gates.length}`);
    const reasons = gates.flatMap((gate) => gate.whyPassed ?? []).sort();
    for (const [reason, times] of Object.entries(countBy(reasons, String))) print(`    ${reason}: ${times}`);
  }
  print(`  cut optional tests short: ${count(({ wasCutShort }) => wasCutShort)}`);
  print(`  reached the time-out: ${count(({ hasTimedOut }) => hasTimedOut)}`);
  const undecided = count((result) => result.isUndecided);
  if (undecided > 0) print(`  named the broken component only as one of several possible causes: ${undecided}`);
}

export function printSummary(results: readonly Result[]): void {
  const [healthy, sick] = partition(results, ({ isHealthy }) => isHealthy);
  printGroup('healthy', healthy);
  printGroup('with a fault', sick);
  const { user, system } = process.cpuUsage();
  print(`${seconds((user + system) / 1000)} of CPU time`);
}

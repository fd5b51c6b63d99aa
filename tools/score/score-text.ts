import { styleOf } from 'aisbf-check/commands';
import Table from 'cli-table3';
import { caseName, type FaultOutcome, type HealthyOutcome, isFaultCasePassed, isHealthyCasePassed } from './case.js';
import type { Score } from './run-score.js';

const TABLE_HEADER = ['', 'fault', 'place', 'in force', 'detected', 'suspect', 'layer', 'fix', 'false positives', 's'];

function faultTable(faults: readonly FaultOutcome[], color: boolean): string {
  const style = styleOf(color);
  const yesOrNo = (value: boolean): string => (value ? style.green('yes') : style.red('NO'));
  const table = new Table({ head: TABLE_HEADER, style: { head: [], border: [], compact: true } });
  for (const outcome of faults) {
    const { id, inForce, detected, culprit, layer, fix, seconds } = outcome;
    const falsePositives = outcome.falseBlame === 0 ? '0' : style.red(String(outcome.falseBlame));
    const mark = isFaultCasePassed(outcome) ? style.green('✓') : style.red('✗');
    table.push([
      mark,
      id,
      outcome.place || '-',
      yesOrNo(inForce),
      yesOrNo(detected),
      yesOrNo(culprit),
      yesOrNo(layer),
      yesOrNo(fix),
      falsePositives,
      seconds.toFixed(1),
    ]);
  }
  return table.toString();
}

function missText(outcome: FaultOutcome): string {
  const { found } = outcome;
  const details = [`found: ${found.join('; ') || 'nothing'}`];
  if (!outcome.symptom) details.push('another symptom');
  if (!outcome.exitCode) details.push('another exit code');
  if (!outcome.healed) details.push('still in force after the revert');
  return `  ✗ ${caseName(outcome)}  ${outcome.failed ?? details.join(' | ')}`;
}

function describeLab({ options: { nodes, contract, identities, routes } }: HealthyOutcome): string {
  return `${contract}, ${nodes} nodes, identities ${identities.join(' ')}, routes ${routes.join(' ')}`;
}

const alarmText = (outcome: HealthyOutcome): string => `  ✗ ${describeLab(outcome)}: ${outcome.failed ?? outcome.falseAlarms.join('; ')}`;

const countOfTotal = (count: number, total: number): string => `${count} of ${total}`;

export function scoreTotals({ faults, healthy }: Score) {
  return {
    faults: faults.length,
    right: faults.filter(isFaultCasePassed).length,
    inForce: faults.filter(({ inForce }) => inForce).length,
    detected: faults.filter(({ detected }) => detected).length,
    culprit: faults.filter(({ culprit }) => culprit).length,
    layer: faults.filter(({ layer }) => layer).length,
    fix: faults.filter(({ fix }) => fix).length,
    /** The false positives in labs with a fault. */
    falseBlame: faults.reduce((sum, { falseBlame }) => sum + falseBlame, 0),
    healthy: healthy.length,
    /** The healthy labs that had no finding. */
    quiet: healthy.filter(isHealthyCasePassed).length,
    /** The false positives in healthy labs. */
    falseAlarms: healthy.reduce((sum, { falseAlarms }) => sum + falseAlarms.length, 0),
    notStarted: healthy.filter(({ failed }) => failed !== null).length,
  };
}

export function scoreText(score: Score, color: boolean): string {
  const { faults, healthy } = score;
  const totals = scoreTotals(score);
  const faultCount = totals.faults;
  const misses = faults.filter((outcome) => !isFaultCasePassed(outcome)).map(missText);
  const alarms = healthy.filter((outcome) => !isHealthyCasePassed(outcome)).map(alarmText);
  const lines: string[] = [];
  if (faultCount > 0) lines.push(faultTable(faults, color));
  if (misses.length > 0) lines.push('', 'Misses:', ...misses);
  if (alarms.length > 0) lines.push('', 'Healthy labs that were not quiet:', ...alarms);
  lines.push('');
  if (faultCount > 0) {
    const criteria = `in force ${totals.inForce}, detected ${totals.detected}, suspect ${totals.culprit}, layer ${totals.layer}, fix ${totals.fix}`;
    lines.push(`faults: ${countOfTotal(totals.right, faultCount)} right; ${criteria}; false positives ${totals.falseBlame}`);
  }
  if (totals.healthy > 0)
    lines.push(`healthy labs: ${countOfTotal(totals.quiet, totals.healthy)} quiet; false alarms ${totals.falseAlarms}`);
  return `${lines.join('\n')}\n`;
}

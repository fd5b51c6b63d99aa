import { styleOf } from 'aisbf-check/commands';
import Table from 'cli-table3';
import { caseName, type FaultOutcome, type HealthyOutcome, isQuiet, isRight } from './case.js';
import type { Score } from './run-score.js';

const TABLE_HEADER = ['', 'fault', 'place', 'in force', 'detected', 'culprit', 'layer', 'fix', 'false positives', 's'];

function faultTable(faults: readonly FaultOutcome[], color: boolean): string {
  const style = styleOf(color);
  const yesOrNo = (value: boolean): string => (value ? style.green('yes') : style.red('NO'));
  const table = new Table({ head: TABLE_HEADER, style: { head: [], border: [], compact: true } });
  for (const outcome of faults) {
    const { id, place: target, inForce, detected, culprit, layer, fix, falseBlame, seconds } = outcome;
    const falsePositives = falseBlame === 0 ? '0' : style.red(String(falseBlame));
    const mark = isRight(outcome) ? style.green('✓') : style.red('✗');
    table.push([
      mark,
      id,
      target || '-',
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

function missText(outcome: FaultOutcome): readonly string[] {
  const { failed, found, healed: reverted, symptom, exitCode } = outcome;
  const problems = [
    symptom ? '' : 'another symptom',
    exitCode ? '' : 'another exit code',
    reverted ? '' : 'still in force after the revert',
  ];
  const why = failed ?? [`found: ${found.join('; ') || 'nothing'}`, ...problems.filter((text) => text !== '')].join(' | ');
  return [`  ✗ ${caseName(outcome)}  ${why}`];
}

function describeLab({ options: { nodes, contract, identities, routes } }: HealthyOutcome): string {
  return `${contract}, ${nodes} nodes, identities ${identities.join(' ')}, routes ${routes.join(' ')}`;
}

const alarmText = (outcome: HealthyOutcome): readonly string[] => [
  `  ✗ ${describeLab(outcome)}: ${outcome.failed ?? outcome.falseAlarms.join('; ')}`,
];

const share = (count: number, total: number): string => `${count} of ${total}`;

/** Sums up the outcomes of a score. */
export function totals({ faults, healthy }: Score) {
  return {
    faults: faults.length,
    right: faults.filter(isRight).length,
    inForce: faults.filter(({ inForce }) => inForce).length,
    detected: faults.filter(({ detected }) => detected).length,
    culprit: faults.filter(({ culprit }) => culprit).length,
    layer: faults.filter(({ layer }) => layer).length,
    fix: faults.filter(({ fix }) => fix).length,
    falseBlame: faults.reduce((sum, { falseBlame }) => sum + falseBlame, 0),
    healthy: healthy.length,
    quiet: healthy.filter(isQuiet).length,
    falseAlarms: healthy.reduce((sum, { falseAlarms }) => sum + falseAlarms.length, 0),
    notStarted: healthy.filter(({ failed }) => failed !== null).length,
  };
}

/** Formats the output of `aisbf-check score`: a table of the faults, each miss with what was found instead, and the totals. */
export function scoreText(score: Score, color: boolean): string {
  const { faults, healthy } = score;
  const sums = totals(score);
  const faultCount = sums.faults;
  const misses = faults.filter((one) => !isRight(one)).flatMap(missText);
  const alarms = healthy.filter((one) => !isQuiet(one)).flatMap(alarmText);
  const lines = [
    ...(faultCount === 0 ? [] : [faultTable(faults, color)]),
    ...(misses.length === 0 ? [] : ['', 'Misses:', ...misses]),
    ...(alarms.length === 0 ? [] : ['', 'Healthy labs that were not quiet:', ...alarms]),
    '',
    ...(faultCount === 0
      ? []
      : [
          `faults: ${share(sums.right, faultCount)} right; in force ${sums.inForce}, detected ${sums.detected}, culprit ${sums.culprit}, layer ${sums.layer}, fix ${sums.fix}; false positives ${sums.falseBlame}`,
        ]),
    ...(sums.healthy === 0 ? [] : [`healthy labs: ${share(sums.quiet, sums.healthy)} quiet; false alarms ${sums.falseAlarms}`]),
  ];
  return `${lines.join('\n')}\n`;
}

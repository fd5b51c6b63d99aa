import { allChecks, fingerprintOf } from 'aisbf-check/runs';
import { differenceWith, isEqual, mapValues } from 'es-toolkit';
import { contractOf } from '../../packages/aisbf-check/src/contracts/registry.js';
import { diagnoseFully } from '../../packages/aisbf-check/src/diagnose/diagnose.js';
import { PASSES, type Pass } from '../../packages/aisbf-check/src/diagnose/resolve/passes.js';
import type { Claim } from '../../packages/aisbf-check/src/diagnose/rule.js';
import { allRules } from '../../packages/aisbf-check/src/diagnose/rules/registry.js';
import { judgeRecord } from '../../packages/aisbf-check/src/judge/judge.js';
import { plural } from '../../packages/aisbf-check/src/model/plural.js';
import { recordOf } from '../../packages/aisbf-check/src/record/reader.js';
import { eventsIn } from './pack.js';

const linesOf = (sign: string, claims: readonly Claim[], others: readonly Claim[]): readonly string[] =>
  differenceWith(claims, others, isEqual).map(
    ({ finding, explains }) => `  ${sign} ${fingerprintOf(finding)} (${finding.severity}, ${plural(explains.length, 'test')})`,
  );

/** Diagnoses a run record (NDJSON), and lists each pass with the claims that it removes and adds. */
export function traceOf(text: string): string {
  const record = recordOf(eventsIn(text));
  const lines: string[] = [];
  const withTrace = (pass: Pass): Pass => ({
    ...pass,
    run(view, before) {
      const after = pass.run(view, before);
      if (lines.length === 0) lines.push('rules', ...linesOf('+', before, []));
      lines.push(pass.name, ...linesOf('-', before, after), ...linesOf('+', after, before));
      return after;
    },
  });
  const traced = mapValues(PASSES, (stage) => stage.map(withTrace));
  diagnoseFully(judgeRecord(record, allChecks, contractOf), new Date(record.started.at), allRules, traced);
  return lines.join('\n');
}

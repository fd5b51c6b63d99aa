import { describeFinding } from '../../diagnose/claims/describe-finding.js';
import type { NamedFinding } from '../../diagnose/claims/named-finding.js';
import type { Finding } from '../../model/finding.js';
import { shellQuote } from '../../model/shell-quote.js';
import { permissionsOfRun, toolCommand } from '../../model/tool-command.js';
import type { RunStarted } from '../../record/events.js';
import { type Comparison, unacceptedDifferences } from './comparison.js';
import { gapLines } from './gaps.js';

/** These findings come from configuration, so their evidence counts no test cases: 0 failed out of 0. */
const NO_TEST_CASES = { failed: 0, of: 0 };

export function comparisonFindings(comparison: Comparison, { cluster, compared }: RunStarted): readonly Finding[] {
  const { candidate, reference, source, shared, notCompared } = comparison;
  const fileArgument = cluster.file === undefined ? '' : ` ${shellQuote(cluster.file)}`;
  const options = ['--against', shellQuote(source), ...permissionsOfRun(cluster)].join(' ');
  const next = cluster.lab === undefined ? `aisbf-check gate${fileArgument} ${options}` : toolCommand(cluster, 'gate', options);
  const findingOf = (named: NamedFinding, about: string, facts: readonly string[]): Finding => ({
    ...describeFinding(named, []),
    culprits: [],
    about,
    evidence: { inside: NO_TEST_CASES, outside: NO_TEST_CASES, facts },
    next,
    checks: [],
    attribution: 'attributed',
    rivals: [],
    waived: null,
  });
  const environmentsText = `the environment of ${candidate} is ${cluster.environment}, and that of ${reference} is ${compared?.reference.environment}`;
  const sharedStoreFindings = shared
    .filter(({ isAllowed }) => !isAllowed)
    .map(({ store, text }) => {
      const named: NamedFinding =
        store === 'mysql'
          ? { id: 'environments-share-store', variant: undefined, values: { candidate, reference, store: 'database' } }
          : { id: 'environments-share-store', variant: 'prefixes', values: { candidate, reference } };
      return findingOf(named, store, [text, environmentsText]);
    });
  const differences = unacceptedDifferences(comparison).map(({ text }) => text);
  const settingCountText = differences.length === 1 ? '1 setting' : `${differences.length} settings`;
  const warnings = gapLines(notCompared.filter(({ effect }) => effect === 'warning'));
  const isInconclusive = notCompared.some(({ effect }) => effect === 'inconclusive');
  const findings = [...sharedStoreFindings];
  if (differences.length > 0)
    findings.push(
      findingOf({ id: 'configuration-differs', values: { candidate, reference, settings: settingCountText } }, reference, differences),
    );
  if (warnings.length > 0 && !isInconclusive)
    findings.push(findingOf({ id: 'comparison-incomplete', values: { reference } }, reference, warnings));
  return findings;
}

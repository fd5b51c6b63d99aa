import { pick, zip } from 'es-toolkit';
import { contractOf } from '../../contracts/registry.js';
import { judgeRecord } from '../../judge/judge.js';
import type { RunView } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import { memoizePerObject } from '../../model/once.js';
import type { Assessment } from '../../report/assessment.js';
import { buildDocument } from '../../report/build-document.js';
import { assessView, settleAssessment } from '../../run/assess.js';
import { type PublicFacts, publicFactsOf } from './public-facts.js';
import { shareableFinding } from './shareable-finding.js';
import { shareableRecord, withoutRoutePrompts } from './shareable-record.js';
import { shareableCase } from './shareable-result.js';

/** @param again the run, judged from its shareable record */
function withOriginalResults<View extends RunView>(original: RunView, again: View, facts: PublicFacts): View {
  const { record, ctx, vantages } = again;
  const keys = new Map(zip(original.record.observations, record.observations).map(([from, to]) => [from.question.key, to.question.key]));
  // A request that was never sent has no shareable form, and its key may hold its path.
  const keyOf = (key: string): string => keys.get(key.replace(/ \(part \d+\)$/, '')) ?? `#${facts.numberOf(key)}`;
  const cases = new Map(again.cells.map((testCase) => [testCase.id, testCase]));
  const cluster = withoutRoutePrompts(ctx.cluster);
  return {
    ...again,
    record: { ...record, started: { ...record.started, cluster } },
    ctx: { ...ctx, cluster },
    cells: original.cells.map((testCase) => shareableCase(testCase, cases.get(testCase.id), { view: again, facts, keyOf })),
    ...(vantages && { vantages: zip(original.vantages ?? [], vantages).map(([from, to]) => withOriginalResults(from, to, facts)) }),
  };
}

/**
 * Returns the same results, findings and verdict in other words. The run is judged and diagnosed a second time, from a record that has only
 * the shareable fields of the users' requests. No check, rule or report can then quote anything else, whatever its sentences are.
 */
export const shareableAssessment = memoizePerObject((original: Assessment): Assessment => {
  const { record, ctx, checks = [] } = original.view;
  if (ctx.cluster.specs === undefined && ctx.cluster.routes.every(({ expect }) => expect.prompt === undefined)) return original;
  const facts = publicFactsOf(record);
  const again = { ...judgeRecord(shareableRecord(record, facts), checks, contractOf), checks };
  const view = withOriginalResults(original.view, again, facts);
  const shareable = original.assessAgain?.(view) ?? assessView(view, { now: new Date(record.started.at) });
  const reworded = memoizePerObject((finding: Finding) => shareableFinding(finding, { original, shareable, facts }));
  const findings = original.document.findings.map(reworded);
  const { explained = new Set(), standings = new Map() } = original;
  const causes = new Map([...original.causes].map(([id, ofCase]) => [id, ofCase.map(reworded)]));
  const assessment = { view, causes, explained, standings, document: { ...shareable.document, findings } };
  const settlement = { ...settleAssessment(assessment, {}), exitCode: original.document.exitCode };
  const options = { checks, record: original.document.record, comparison: shareable.document.comparison };
  const causeList = [...causes].flatMap(([id, ofCase]) => ofCase.map((finding) => ({ finding, cells: [id] })));
  const document = buildDocument(view, { findings, explained, causes: causeList }, options, settlement);
  return { ...assessment, document: { ...document, ...pick(original.document, ['verdict', 'tests', 'spent']) } };
});

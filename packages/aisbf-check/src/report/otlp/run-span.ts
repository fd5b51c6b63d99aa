import { type Link, type SpanContext, SpanKind, SpanStatusCode } from '@opentelemetry/api';
import { millisToHrTime } from '@opentelemetry/core';
import type { TimedEvent } from '@opentelemetry/sdk-trace';
import type { Finding } from '../../model/finding.js';
import { spentBy } from '../../record/spent.js';
import type { Assessment } from '../assessment.js';
import { headlineOf } from '../headline.js';
import type { PastSpan } from './span.js';

function findingEvent({ id, title, severity, layer, fix, culprits, firstCheck, next, waived }: Finding, atMs: number): TimedEvent {
  return {
    name: title,
    time: millisToHrTime(atMs),
    attributes: {
      'aisbf_check.finding': id,
      'aisbf_check.finding.severity': severity,
      ...(layer === null ? {} : { 'aisbf_check.finding.layer': layer }),
      ...(fix === null ? {} : { 'aisbf_check.finding.fix': fix }),
      'aisbf_check.finding.suspects': culprits.map(({ factor, level }) => `${factor}:${level}`),
      'aisbf_check.finding.first_check': firstCheck,
      'aisbf_check.finding.next': next,
      'aisbf_check.finding.waived': waived !== null,
    },
  };
}

type SpanLookup = (probeKey: string) => SpanContext | undefined;

function linksOf({ view, causes }: Assessment, contextOf: SpanLookup): readonly Link[] {
  return view.cases.flatMap(({ id, result }) => {
    if (result.status !== 'fail') return [];
    // The evidence is a list of probe keys, which begins with the deciding probe.
    const context = result.evidence.map(contextOf).find((candidate) => candidate !== undefined);
    if (context === undefined) return [];
    const findings = causes.get(id)?.map((finding) => finding.id) ?? [];
    return [
      { context, attributes: { 'aisbf_check.test_case': id, 'aisbf_check.findings': findings, 'aisbf_check.reason': result.reason } },
    ];
  });
}

export function runSpan(
  assessment: Assessment,
  context: SpanContext,
  { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number },
  contextOf: SpanLookup,
): PastSpan {
  const { document, view } = assessment;
  const { cluster, verdict, exitCode, findings, contract, record } = document;
  const spent = spentBy(view.record);
  const unwaivedFindings = findings.filter(({ waived }) => waived === null);
  const summary = unwaivedFindings[0]?.title ?? headlineOf(document)?.text;
  const message = summary ?? verdict;
  return {
    name: `run ${cluster}`,
    kind: SpanKind.INTERNAL,
    context,
    fromMs,
    toMs,
    status: exitCode === 0 ? { code: SpanStatusCode.UNSET } : { code: SpanStatusCode.ERROR, message },
    attributes: {
      'aisbf_check.cluster': cluster,
      'aisbf_check.verdict': verdict,
      'aisbf_check.exit_code': exitCode,
      'aisbf_check.findings': unwaivedFindings.map(({ id }) => id),
      'aisbf_check.requests': spent.requests,
      'aisbf_check.completions': spent.completions,
      'aisbf_check.contract': contract,
      'aisbf_check.release': view.record.decided?.release,
      'aisbf_check.seed': view.record.started.seed,
      'aisbf_check.record': record ?? undefined,
    },
    links: linksOf(assessment, contextOf),
    events: findings.map((finding) => findingEvent(finding, toMs)),
  };
}

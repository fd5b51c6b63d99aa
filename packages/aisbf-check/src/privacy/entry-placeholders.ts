import { isEqual, mapValues } from 'es-toolkit';
import type { Cluster } from '../cluster-file/cluster.js';
import { cookieName, cookiesIn } from '../cluster-file/entry-headers.js';
import { REFERENCE } from '../cluster-file/value-sources.js';
import type { RunView } from '../judge/run-view.js';
import type { Finding } from '../model/finding.js';
import { fingerprintOf } from '../model/fingerprint.js';
import { memoizePerObject } from '../model/once.js';
import type { RunRecord } from '../record/events.js';
import type { Assessment } from '../report/assessment.js';
import { assessView } from '../run/assess.js';

// No rule can tell whether a literal value of `entry.headers` is a secret, so another service gets none of them.

const PLACEHOLDER = '[see entry.headers]';

/** A scheme and separators are no value. */
const IS_SYNTAX = /^(bearer|basic)?[ .:;,=/-]*$/i;

function withoutLiterals(value: string): string {
  // The names of the variables are at the odd positions.
  const parts = value.split(REFERENCE);
  if (parts.length === 1) return PLACEHOLDER;
  return parts.map((part, index) => (index % 2 === 1 ? `\${${part}}` : IS_SYNTAX.test(part) ? part : PLACEHOLDER)).join('');
}

function cookieWithoutLiterals(cookie: string): string {
  const name = cookieName(cookie);
  return name === cookie ? withoutLiterals(cookie) : `${name}=${withoutLiterals(cookie.slice(name.length + 1))}`;
}

function clusterWithPlaceholders(cluster: Cluster): Cluster {
  const { entry } = cluster;
  if (entry?.headers === undefined) return cluster;
  const headers = mapValues(entry.headers, (value, name) =>
    name === 'cookie' ? cookiesIn(value).map(cookieWithoutLiterals).join('; ') : withoutLiterals(value),
  );
  return isEqual(headers, entry.headers) ? cluster : { ...cluster, entry: { ...entry, headers } };
}

function recordWithPlaceholders(record: RunRecord): RunRecord {
  const { started, merged } = record;
  return {
    ...record,
    started: { ...started, cluster: clusterWithPlaceholders(started.cluster) },
    ...(merged && { merged: { ...merged, parts: merged.parts.map(recordWithPlaceholders) } }),
  };
}

function viewWithPlaceholders<View extends RunView>(view: View): View {
  const { record, ctx, vantages } = view;
  return {
    ...view,
    record: recordWithPlaceholders(record),
    ctx: { ...ctx, cluster: clusterWithPlaceholders(ctx.cluster) },
    ...(vantages && { vantages: vantages.map(viewWithPlaceholders) }),
  };
}

/**
 * Returns the run with commands that have a placeholder for each literal value of `entry.headers`. The commands are written again, because
 * a search for a value such as `1` would damage other text.
 */
export const withEntryPlaceholders = memoizePerObject((original: Assessment): Assessment => {
  const { cluster } = original.view.ctx;
  if (clusterWithPlaceholders(cluster) === cluster) return original;
  const view = viewWithPlaceholders(original.view);
  const again = original.assessAgain?.(view) ?? assessView(view, { now: new Date(view.record.started.at) });
  const rewritten = new Map(again.document.findings.map((finding) => [fingerprintOf(finding), finding]));
  // Reports compare findings by identity, so each finding is copied only once.
  const rewrite = memoizePerObject(
    (finding: Finding): Finding => ({ ...finding, next: rewritten.get(fingerprintOf(finding))?.next ?? '' }),
  );
  return {
    ...original,
    view,
    causes: new Map([...original.causes].map(([id, findings]) => [id, findings.map(rewrite)])),
    document: { ...original.document, findings: original.document.findings.map(rewrite) },
  };
});

import { escapeControls, PAGE_STYLE } from 'aisbf-check/runs';
import { html, raw } from 'hono/html';
import { isWaived } from './causes.js';
import type { ClusterRow, FleetCause, FleetDocument } from './fleet-document-schema.js';
import {
  fleetHeadline,
  formatAffectedClusters,
  formatCorrelation,
  formatReason,
  RESULT_WORDS,
  shownLabels,
  splitLabels,
} from './fleet-text.js';

type Markup = ReturnType<typeof html>;

const VERDICT_CLASSES: Readonly<Record<ClusterRow['verdict'], string>> = {
  pass: 'pass',
  warn: 'warning',
  fail: 'fail',
  unknown: 'unknown',
  'not-run': 'unknown',
};

function causeSection(cause: FleetCause, index: number): Markup {
  const kind = isWaived(cause) ? 'waived' : cause.severity;
  const field = (name: string, value: string | Markup): Markup => html`<dt>${name}</dt><dd>${value}</dd>`;
  const rows = [
    field('clusters', formatAffectedClusters(cause, cause.clusters.length)),
    ...cause.correlations.map((correlation) => field('correlates', `with ${formatCorrelation(correlation)}`)),
    field('first check', cause.firstCheck),
    ...(cause.next === '' ? [] : [field('next', html`<pre>${cause.next}</pre>`)]),
    field('explain', html`<pre>aisbf-check explain ${cause.finding}</pre>`),
  ];
  return html`<article class="${kind}" id="cause-${index + 1}"><h2><span class="${kind}">#${index + 1} ${kind.toUpperCase()}</span> ${cause.title}</h2><dl>${rows}</dl></article>`;
}

function clusterTable(clusters: readonly ClusterRow[]): Markup {
  const { columns } = splitLabels(clusters, { showsDates: true });
  const rows = clusters.map((row) => {
    const { cluster, verdict, causes, reason, record } = row;
    const links = causes.map((index) => html`<a href="#cause-${index + 1}">#${index + 1}</a> `);
    const cells = columns.map((label) => html`<td>${shownLabels(row)[label] ?? ''}</td>`);
    return html`<tr><th scope="row">${cluster}</th><td class="${VERDICT_CLASSES[verdict]}">${RESULT_WORDS[verdict]}</td>${cells}<td>${links}${formatReason(reason)}</td><td><code>${record ?? ''}</code></td></tr>`;
  });
  const head = ['cluster', 'result', ...columns, 'causes', 'record'].map((name) => html`<th scope="col">${name}</th>`);
  return html`<div class="scroll" tabindex="0" role="region" aria-label="Clusters"><table class="grid"><thead><tr>${head}</tr></thead><tbody>${rows}</tbody></table></div>`;
}

export async function fleetPage(document: FleetDocument): Promise<string> {
  const { fleet, clusters, causes } = document;
  const page = await html`<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1"><title>${fleet}: ${fleetHeadline(document)}</title><style>${raw(PAGE_STYLE)}</style></head>
<body><header><h1>${fleet}</h1><p>${fleetHeadline(document)}</p></header>
<main>${causes.map(causeSection)}
<h2>Clusters</h2>${clusterTable(clusters)}</main></body></html>
`;
  return escapeControls(page.toString());
}

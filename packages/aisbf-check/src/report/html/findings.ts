import { difference, differenceBy, groupBy } from 'es-toolkit';
import { html } from 'hono/html';
import type { Difference } from '../../differences/difference.js';
import { periodOf } from '../../model/change-lines.js';
import type { ClusterChange, Finding } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import type { Assessment } from '../assessment.js';
import { differenceTables } from '../differences/difference-html.js';
import {
  acceptAdviceOf,
  acceptTextOf,
  evidenceLines,
  explainedSpecLines,
  likelyCauseLines,
  reproduceCommand,
  waivedText,
} from '../finding-text.js';
import { casesBySpec } from '../specs/spec-cases.js';
import { formatOtherSuspects, layerText, SYMPTOM_WORDS } from '../words.js';
import { withPlainReplies } from './conversation.js';
import type { Markup } from './markup.js';

type Field = readonly [label: string, content: string | Markup];

const paragraphs = (lines: readonly string[]): Markup => html`${lines.map((line) => html`<p>${line}</p>`)}`;

const MAX_OPEN_CHANGES = 5;

function changeList(changes: readonly ClusterChange[]): Markup {
  if (changes.length === 0) return html`see above`;
  const byPeriod = Object.entries(groupBy(changes, (change) => periodOf(change, { withDate: true })));
  const list = byPeriod.map(([period, ofPeriod]) => html`<p class="dim">${period}</p>${paragraphs(ofPeriod.map(({ text }) => text))}`);
  return changes.length > MAX_OPEN_CHANGES ? html`<details><summary>${changes.length} changes</summary>${list}</details>` : html`${list}`;
}

/** A change that belongs to several findings is listed at the first. */
export function withoutEarlierChanges(finding: Finding, earlier: readonly Finding[]): Finding {
  const listed = earlier.flatMap(({ changes = [] }) => changes);
  return { ...finding, ...(finding.changes && { changes: differenceBy(finding.changes, listed, ({ text }) => text) }) };
}

/** A finding also explains the tests that it kept from being sent, but their specs may well work. */
export function withoutUnsentSpecs(finding: Finding, { view, causes }: Assessment): Finding {
  const fingerprint = fingerprintOf(finding);
  const unsent = casesBySpec(view).flatMap(({ spec, cases }) => {
    const explained = cases.filter(({ id }) => causes.get(id)?.some((cause) => fingerprintOf(cause) === fingerprint));
    return explained.length > 0 && explained.every(({ result }) => result.status === 'not-evaluated') ? [spec.name] : [];
  });
  return { ...finding, specs: difference(finding.specs ?? [], unsent) };
}

function fieldsOf(finding: Finding, { view, document }: Assessment): readonly Field[] {
  const { symptom, waived, firstCheck, next, id } = finding;
  const command = (text: string): Markup => html`<pre>${text}</pre>`;
  const reproduce = reproduceCommand(finding, document);
  const fields: readonly (Field | undefined)[] = [
    ['evidence', paragraphs(evidenceLines(finding).map((line) => withPlainReplies(line, view)))],
    finding.specs?.length ? ['specs', paragraphs(explainedSpecLines(finding))] : undefined,
    finding.changes && ['changed', changeList(finding.changes)],
    symptom === null ? undefined : ['symptom', SYMPTOM_WORDS[symptom]],
    layerText(finding) === '' ? undefined : ['layer', layerText(finding)],
    formatOtherSuspects(finding) === '' ? undefined : ['alternative', formatOtherSuspects(finding)],
    finding.likely && ['likely', paragraphs(likelyCauseLines(finding))],
    ['first check', firstCheck],
    next === '' ? undefined : ['next', command(next)],
    ['explain', command(`aisbf-check explain ${id}`)],
    reproduce === undefined ? undefined : ['reproduce', command(reproduce)],
    acceptTextOf(finding) === '' ? undefined : ['accept', html`<p>${acceptAdviceOf(finding)}</p>${command(acceptTextOf(finding))}`],
    waived === null ? undefined : ['waived', waivedText(waived)],
  ];
  return fields.filter((field) => field !== undefined);
}

export function findingSection(finding: Finding, assessment: Assessment, differences: readonly Difference[]): Markup {
  const kind = finding.waived === null ? finding.severity : 'waived';
  const fields = fieldsOf(finding, assessment).map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`);
  return html`<article class="${kind}"><h2><span class="${kind}">${kind.toUpperCase()}</span> ${finding.title}</h2>${differenceTables(differences)}<dl>${fields}</dl></article>`;
}

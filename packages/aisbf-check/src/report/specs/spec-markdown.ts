import type { RunView } from '../../judge/run-view.js';
import { plural } from '../../model/plural.js';
import type { Document } from '../document.js';
import { markdownCode, markdownRow, markdownText } from '../markdown-text.js';
import { MARKS } from '../words.js';
import { failureDetails, type SpecFailure, specFailures } from './spec-failures.js';
import { lackingPermissionText, specRows, statusCounts } from './spec-rows.js';

/** Rows and failures are limited, because GitHub rejects a job summary of more than 1 MiB. */
const MAX_ROWS = 100;
const MAX_FAILURES = 20;

function renderFailure(failure: SpecFailure, view: RunView): readonly string[] {
  const { position, targets, frame, fields, command } = failureDetails(failure, view);
  return [
    `#### ${MARKS[failure.first.result.status]} ${markdownText(failure.spec.name)}`,
    markdownText(`${position} ${targets}`.trim()),
    ...(frame === undefined ? [] : [markdownCode(frame, 'text')]),
    fields.map(([label, text]) => `- ${label}: ${markdownText(text)}`).join('\n'),
    ...(command === undefined ? [] : [markdownCode(command, 'sh')]),
  ];
}

export function renderSpecsMarkdown(view: RunView, { specs, verdict }: Document): string {
  if (specs === undefined) return '';
  const { rows, hiddenRowsNote } = specRows(specs, MAX_ROWS);
  const table = [
    ['', 'spec', 'result', 'latency', 'file'],
    ['---', '---', '---', '---', '---'],
    ...rows.map(({ spec, result, latency, convergence }) => [
      MARKS[spec.status],
      markdownText(spec.name),
      markdownText(result),
      [latency, markdownText(convergence)].filter(Boolean).join('<br>'),
      markdownText(`${spec.file}:${spec.line}`),
    ]),
  ];
  const failures = specFailures(view);
  return [
    `### Specs: ${statusCounts(specs)}`,
    // The report's headline normally counts the specs that were skipped for lack of a permission. A failed run has no headline, so the count goes here.
    verdict === 'fail' ? lackingPermissionText(specs) : '',
    table.map(markdownRow).join('\n'),
    hiddenRowsNote,
    ...failures.slice(0, MAX_FAILURES).flatMap((failure) => renderFailure(failure, view)),
    failures.length > MAX_FAILURES ? `… and ${plural(failures.length - MAX_FAILURES, 'more spec failure')}` : '',
  ]
    .filter(Boolean)
    .join('\n\n');
}

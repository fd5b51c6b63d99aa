import type { Difference } from '../../differences/difference.js';
import { markdownRow, markdownText } from '../markdown-text.js';
import { MARKS } from '../words.js';
import { differenceText } from './difference-text.js';

/** Returns one table for each difference. */
export const differencesMarkdown = (differences: readonly Difference[]): readonly string[] =>
  differences
    .map(differenceText)
    .map(({ request, rows }) =>
      [
        markdownRow(['target', `response to ${markdownText(request)}`]),
        markdownRow([':--', ':--']),
        ...rows.map(({ targets, response, isExpected }) =>
          markdownRow([`${isExpected ? MARKS.pass : MARKS.fail} ${markdownText(targets)}`, markdownText(response)]),
        ),
      ].join('\n'),
    );

/** Returns a list, for renderers without tables. */
export function differenceList(difference: Difference): string {
  const { request, rows } = differenceText(difference);
  const items = rows.map(({ targets, response }) => `- ${markdownText(`${targets}: ${response}`)}`);
  return [`**Compared:** ${markdownText(request)}`, '', ...items].join('\n');
}

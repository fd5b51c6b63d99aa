import { html } from 'hono/html';
import type { Difference } from '../../differences/difference.js';
import type { Markup } from '../html/markup.js';
import { MARKS } from '../words.js';
import { differenceText } from './difference-text.js';

/** Returns one table for each difference. */
export const differenceTables = (differences: readonly Difference[]): readonly Markup[] =>
  differences.map(differenceText).map(({ request, rows }) => {
    const body = rows.map(({ targets, response, isExpected }) => {
      const status = isExpected ? 'pass' : 'fail';
      return html`<tr><th scope="row" class="${status}">${MARKS[status]} ${targets}</th><td>${response}</td></tr>`;
    });
    return html`<table class="compared"><caption>${request}</caption><tbody>${body}</tbody></table>`;
  });

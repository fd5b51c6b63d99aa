import type { Observation, Outcome, Response, Row } from '../../src/model/observation.js';
import type { Edit, Where } from './edits.js';

/** Builds the outcome of an SQL statement that returns these rows and changes `affected` rows. */
export const returning = (rows: readonly Row[], affected?: number): Outcome => ({
  kind: 'answered',
  answer: { kind: 'sql', rows, ...(affected === undefined ? {} : { affected }) },
});

/** Edits a stored run: rewrites the responses to the selected probes. A response stays unchanged if `change` returns undefined. */
export const rewritten =
  (where: Where, change: (response: Response, stored: Observation) => Response | undefined): Edit =>
  (stored) => {
    const { question, outcome } = stored;
    const answer = outcome.kind === 'answered' && where(question, stored) ? change(outcome.answer, stored) : undefined;
    return answer && { outcome: { kind: 'answered', answer } };
  };

/** Filters the stored rows of the selected SQL statements. */
export const keepingRows = (where: Where, isKept: (row: Row) => boolean): Edit =>
  rewritten(where, (response) => (response.kind === 'sql' ? { ...response, rows: response.rows.filter(isKept) } : undefined));

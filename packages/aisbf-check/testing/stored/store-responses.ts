import type { Observation, Outcome, Response, Row } from '../../src/model/observation.js';
import type { Edit, Where } from './edits.js';

/** What a statement returns: these rows, and how many it changed. */
export const returning = (rows: readonly Row[], affected?: number): Outcome => ({
  kind: 'answered',
  answer: { kind: 'sql', rows, ...(affected === undefined ? {} : { affected }) },
});

/** The stored response to these probes, of whatever kind, becomes that; undefined: it stays. */
export const rewritten =
  (where: Where, change: (response: Response, stored: Observation) => Response | undefined): Edit =>
  (stored) => {
    const { question, outcome } = stored;
    const answer = outcome.kind === 'answered' && where(question, stored) ? change(outcome.answer, stored) : undefined;
    return answer && { outcome: { kind: 'answered', answer } };
  };

/** These statements return only some of their stored rows. */
export const keepingRows = (where: Where, isKept: (row: Row) => boolean): Edit =>
  rewritten(where, (response) => (response.kind === 'sql' ? { ...response, rows: response.rows.filter(isKept) } : undefined));

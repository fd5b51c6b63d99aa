import { answered } from '../../checks/outcomes.js';
import { type Edit, http, instead, sql, type Where } from '../edits.js';
import { returning } from '../store-responses.js';

export const neighbourPage: Where = (request, stored) =>
  request.factors.environment !== undefined && http({ path: /auth-check/ })(request, stored);

/** The lookups of the nodes' rows are inside polling probes, so a healthy run sends only the neighbour's by itself. */
export const neighbourLookup = sql(/dashboard_events/);

export const neighbourServesPage = instead(neighbourPage, answered(200, { authenticated: false }));

export const neighbourRows = (count: 0 | 1): Edit => instead(neighbourLookup, returning(count === 0 ? [] : [{ id: 1 }]));

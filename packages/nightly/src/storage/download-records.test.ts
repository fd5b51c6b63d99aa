import { expect, it } from 'vitest';
import { latestOf } from './download-records.js';

it('selects the latest record of each cluster, and all records with custom names', () => {
  const names = [
    'shop-2026-12-22T02-00-00-000Z.ndjson',
    'shop-2026-12-21T02-00-00-000Z.ndjson',
    'shop-eu-2026-12-20T02-00-00-000Z.ndjson',
    'by-hand.ndjson',
    'report.html',
  ];
  expect(latestOf(names)).toEqual(['by-hand.ndjson', 'shop-2026-12-22T02-00-00-000Z.ndjson', 'shop-eu-2026-12-20T02-00-00-000Z.ndjson']);
});

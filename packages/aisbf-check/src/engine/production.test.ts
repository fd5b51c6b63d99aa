import { expect, test } from 'vitest';
import { isProductionName } from './production.js';

test.each([
  ...['production', 'prod', 'prd', 'live', 'PROD', 'Live', 'pRoD'],
  ...['production-eu', 'eu-prod', 'eu_prd_2', 'prod1', 'live2', 'us.live', 'euLive', 'ProdEU', 'euprod', 'produs'],
  ...['azure-prod', 'canon-prod', 'on-prem-prod', 'no-prod', 'prod-copy', 'preprod-and-prod'],
])('%s is production', (name) => {
  expect(isProductionName(name)).toBe(true);
});

test.each([
  ...['preprod', 'pre-production', 'PreProd', 'eu-pre_prod', 'preprd', 'pre-live', 'non-prod', 'NONPROD', 'NonProduction', 'not-live'],
  ...['delivery', 'olive', 'liverpool', 'product-test', 'products', 'producer', 'reproduction', 'staging', 'lab'],
])('%s is not production', (name) => {
  expect(isProductionName(name)).toBe(false);
});

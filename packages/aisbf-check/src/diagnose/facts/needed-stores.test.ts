import { expect, it } from 'vitest';
import { allChecks } from '../../checks/registry.js';
import { STORE_OF_CHECK } from './needed-stores.js';

it('knows the store of every built-in check of the layer database or cache', () => {
  const stores = new Map([
    ['database', 'mysql'],
    ['cache', 'redis'],
  ]);
  const expected = allChecks.flatMap(({ id, layer }) => (stores.has(layer) ? [[id, stores.get(layer)] as const] : []));
  expect(STORE_OF_CHECK).toEqual(new Map(expected));
});

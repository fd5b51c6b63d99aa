import { expect, it } from 'vitest';
import { allChecks } from '../checks/registry.js';
import { CHECK_IDS } from './check-ids.js';

it('lists the ids of the built-in checks', () => expect(CHECK_IDS).toEqual(allChecks.map(({ id }) => id).toSorted()));

import { expect, it } from 'vitest';
import { checkById } from '../checks/registry.js';
import { CHECK_IDS } from './check-ids.js';

it('lists only ids of built-in checks', () => expect(CHECK_IDS.filter((id) => checkById(id) === undefined)).toEqual([]));

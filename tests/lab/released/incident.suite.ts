import { test } from 'vitest';
import { expectGoodEnd, INCIDENT_LIMIT } from '../../incident/support/expect-good-end.js';

test('an incident with an old provider key ends well', INCIDENT_LIMIT, () => expectGoodEnd('node-old-provider-key', 'real'));

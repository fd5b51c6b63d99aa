import { test } from 'vitest';
import { expectGoodEnd } from '../../incident/support/expect-good-end.js';

test('an incident with an old provider key ends well', () => expectGoodEnd('node-old-provider-key', 'real'));

import { describe } from 'vitest';
import { VITEST_VERSIONS } from './versions.js';
import { testPluginIn } from './versions.suite.js';

// README installs the newest Vitest. The night repeats these tests in the older ones.
describe.for(VITEST_VERSIONS.slice(-1))('Vitest $major', testPluginIn);

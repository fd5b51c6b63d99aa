import { describe } from 'vitest';
import { VITEST_VERSIONS } from './versions.js';
import { testPluginIn } from './versions.suite.js';

describe.for(VITEST_VERSIONS)('Vitest $major', testPluginIn);

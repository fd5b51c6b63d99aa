import { drillTests } from 'aisbf-check/lab/vitest';

await drillTests({ config: 'aisbf', nodeKind: 'real' });

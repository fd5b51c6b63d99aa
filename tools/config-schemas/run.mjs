import { runBundled } from '../run-bundled.mjs';

await runBundled('config-schemas', 'packages/lab');

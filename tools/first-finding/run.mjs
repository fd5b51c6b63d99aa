import { runBundled } from '../run-bundled.mjs';

await runBundled('first-finding', 'packages/lab');

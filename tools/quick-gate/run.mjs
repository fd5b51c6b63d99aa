import { runBundled } from '../run-bundled.mjs';

await runBundled('quick-gate', 'packages/lab');

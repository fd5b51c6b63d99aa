import { runBundled } from '../run-bundled.mjs';

await runBundled('specs-alone', 'packages/lab');

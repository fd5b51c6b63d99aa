import { runBundled } from '../run-bundled.mjs';

await runBundled('lookalikes', 'packages/lab');

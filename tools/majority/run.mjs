import { runBundled } from '../run-bundled.mjs';

await runBundled('majority', 'packages/lab');

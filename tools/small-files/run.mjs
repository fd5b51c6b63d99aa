import { runBundled } from '../run-bundled.mjs';

await runBundled('small-files', 'packages/lab');

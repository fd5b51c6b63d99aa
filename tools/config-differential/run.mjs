import { runBundled } from '../run-bundled.mjs';

await runBundled('config-differential', 'packages/lab');

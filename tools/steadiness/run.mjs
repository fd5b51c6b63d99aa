import { runBundled } from '../run-bundled.mjs';

await runBundled('steadiness', 'packages/lab');

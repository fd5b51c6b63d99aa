import { runBundled } from '../run-bundled.mjs';

await runBundled('record-healthy', 'packages/lab');

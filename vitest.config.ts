import { defineConfig } from 'vitest/config';
import { projectsOf, WITHOUT_DOCKER } from './tests/support/vitest-projects.js';
import { sharedSettings } from './tests/support/vitest-settings.js';

// The folder of a test decides its kind. `npm test` runs the first two kinds, and `npm test -- --project=KIND` any other.
// tests/README.md says what each kind needs.
const projects = projectsOf({
  // Tests beside their code, which start no process and open no socket.
  unit: { folders: ['packages/*/src', 'tools'], setupFiles: ['tests/support/pure.mjs'] },

  // Each command once, and the four symptoms.
  quick: { folders: ['tests/smoke', 'tests/symptoms'] },

  // Stored and simulated runs, which need no cluster.
  offline: { folders: ['tests/diagnosis/corpus', 'tests/diagnosis/simulated', 'tests/package/compatibility/records'] },

  // Clusters of local processes, and all tests that no other kind names.
  labs: { folders: ['tests', 'docs/examples'], env: WITHOUT_DOCKER, hasNightly: true },

  // Clusters in Docker.
  containers: { folders: ['tests/lab/containers'], hasNightly: true },

  // Clusters of released AISBF nodes instead of fake ones.
  released: { folders: ['tests/lab/released'], env: { AISBF_CHECK_REAL: '1' }, hasNightly: true },

  // The Helm chart, the Kubernetes manifest and the alert rules.
  deploy: { folders: ['tests/integrations/deploy'] },

  // Whole catalogues of faults, quirks and releases, which run only at night.
  sweeps: { folders: ['tests/sweeps'], env: WITHOUT_DOCKER },
});

export default defineConfig({ ...sharedSettings, test: { ...sharedSettings.test, projects } });

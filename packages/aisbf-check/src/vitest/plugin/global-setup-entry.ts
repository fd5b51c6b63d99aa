import type { TestProject } from 'vitest/node';

/**
 * Fails a run in which no project has the plugin. With `test.projects`, Vitest ignores the plugins of the root configuration,
 * but still runs its global setup.
 */
export function setup({ vitest }: TestProject): void {
  const hasProjectFilter = [vitest.config.project ?? []].flat().length > 0;
  if (hasProjectFilter || vitest.projects.some((project) => 'aisbfCheck' in project.getProvidedContext())) return;
  throw new Error(
    "Failed to run the specs: aisbfCheck is beside test.projects, where Vitest ignores it. Please move it into a project, such as { extends: false, plugins: [aisbfCheck()], test: { name: 'specs', include: [] } }.",
  );
}

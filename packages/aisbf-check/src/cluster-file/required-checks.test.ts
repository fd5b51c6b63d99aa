import { describe, expect, it } from 'vitest';
import { ClusterFileError, type Problem, parseCluster } from './load.js';

const TEXT = 'nodes: ["http://10.0.0.1:17765"]\nrequire:\n  - node-health\n  - node-heath\n  - mine\n';

function problemsOf(checks: readonly string[] | undefined): readonly string[] {
  try {
    parseCluster(TEXT, { file: 'c.yaml', env: {}, readFile: () => '', checks });
    return [];
  } catch (error) {
    if (error instanceof ClusterFileError)
      return error.problems.map(({ line, column, path, message }) => `${line}:${column} ${path}: ${message}`);
    throw error;
  }
}

describe('an id under require', () => {
  it('is an error with a suggestion if no check has it', () => {
    expect(problemsOf(['node-health', 'node-models', 'mine'])).toEqual([
      '4:5 require[1]: no check has the id node-heath (did you mean node-health?)',
    ]);
  });

  it('is only a warning if the caller accepts warnings', () => {
    const warnings: string[] = [];
    const warn = ({ path, message }: Problem) => warnings.push(`${path}: ${message}`);
    const cluster = parseCluster(TEXT, { file: 'c.yaml', env: {}, readFile: () => '', checks: ['node-health', 'mine'], warn });
    expect(cluster.require).toEqual(['node-health', 'node-heath', 'mine']);
    expect(warnings).toEqual(['require[1]: no check has the id node-heath (did you mean node-health?)']);
  });

  it('may name a check of the user', () => {
    expect(problemsOf(['node-health', 'node-heath', 'mine'])).toEqual([]);
  });

  it('is not validated if the caller lists no checks', () => expect(problemsOf(undefined)).toEqual([]));
});

/** The default log of a lab in a test. Without it, a test that fell back from containers to local processes would not say so. */
export function logInTests(line: string): void {
  process.stderr.write(`lab: ${line}\n`);
}

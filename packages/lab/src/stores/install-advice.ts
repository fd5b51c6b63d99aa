import process from 'node:process';

/** The packages that provide some programs, by package manager. */
interface Packages {
  readonly apt: string;
  readonly brew: string;
}

/** What a user of this system does to get the packages, to follow "Please". */
export function installAdvice({ apt, brew }: Packages, platform: NodeJS.Platform = process.platform): string {
  if (platform === 'win32') return 'run the lab in WSL';
  return platform === 'darwin' ? `run: brew install ${brew}` : `run: sudo apt-get install ${apt}`;
}

import process from 'node:process';

interface Packages {
  readonly apt: string;
  readonly brew: string;
}

/** Returns how to install the packages on this platform, as text that follows "Please" in an error message. */
export function installAdvice({ apt, brew }: Packages, platform: NodeJS.Platform = process.platform): string {
  if (platform === 'win32') return 'run the lab in WSL';
  return platform === 'darwin' ? `run brew install ${brew}` : `run sudo apt-get install ${apt}`;
}

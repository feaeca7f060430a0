import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

/** Starts a Node program, and waits for its first line of output, which is its URL. `log` gets its errors. */
export async function startProcess(
  file: string,
  env: Record<string, string> = {},
  log = (line: string): unknown => process.stderr.write(`${line}\n`),
) {
  // Not spawnSync or execFileSync: the test's process must keep forwarding the program's traffic to the tabs.
  const child = spawn(process.execPath, [file], {
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  createInterface(child.stderr).on('line', log);
  const url = await new Promise<string>((resolve, reject) => {
    createInterface(child.stdout).once('line', resolve);
    child.once('error', reject);
    child.once('close', (status) => reject(new Error(`${file} exited with status ${status}`)));
  });
  return { url, child };
}

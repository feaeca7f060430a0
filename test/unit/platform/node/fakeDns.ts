/** A host name whose addresses the test chooses. */

import dns, { type LookupAddress } from 'node:dns';
import { isIP } from 'node:net';
import { onTestFinished, vi } from 'vitest';

type Answer = (error: Error | null, records?: LookupAddress[]) => void;

/** Answers lookups of `name` with `ips()`: with an error if that is empty, and never if it is null. */
export function fakeDns(name: string, ips: () => readonly string[] | null, delayMs = 0): void {
  const { lookup } = dns;
  const fake = (host: string, options: dns.LookupAllOptions, done: Answer): void => {
    if (host !== name) return lookup(host, options, done);
    const records = ips()?.map((address) => ({ address, family: isIP(address) }));
    if (records === undefined) return;
    const error = records.length === 0 ? new Error(`getaddrinfo ENOTFOUND ${name}`) : null;
    setTimeout(() => done(error, records), delayMs);
  };
  const spy = vi.spyOn(dns, 'lookup').mockImplementation(fake as typeof lookup);
  onTestFinished(() => spy.mockRestore());
}

/** Configuration errors and warnings. Messages say where the problem is and how to fix it. */

import { abridge } from '../base/userText.ts';

/** The configuration cannot be used (ZooKeeper's `ConfigException`). */
export class ConfigError extends Error {
  override readonly name = 'ConfigError';
  /** 1-based line number; null if the problem is a missing line or involves several lines. */
  readonly line: number | null;

  constructor(line: number | null, message: string) {
    super(abridge(line === null ? message : `line ${line}: ${message}`));
    this.line = line;
  }
}

/**
 * The configuration is valid, but does not include this server. ZooKeeper has a separate exit code
 * for this.
 */
export class NotAMemberError extends ConfigError {}

/** A setting that was accepted but may not have the intended effect. */
export interface ConfigWarning {
  readonly line: number | null;
  readonly key: string;
  readonly message: string;
}

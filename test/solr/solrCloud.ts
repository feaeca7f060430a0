/** Two unmodified Solr nodes in one JVM. */

import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { jarFolder, SOLR_POM } from '../../scripts/setup/mavenJars.mjs';

const START_MS = 240_000;

/** The files of the smallest configuration set that replicates. */
export const CONFIG_SET = {
  'solrconfig.xml': `<config>
  <luceneMatchVersion>9.12</luceneMatchVersion>
  <schemaFactory class="ClassicIndexSchemaFactory"/>
  <updateHandler class="solr.DirectUpdateHandler2"><updateLog/></updateHandler>
  <requestHandler name="/select" class="solr.SearchHandler"/>
</config>`,
  'schema.xml': `<schema name="numbers" version="1.7">
  <fieldType name="string" class="solr.StrField"/>
  <fieldType name="long" class="solr.LongPointField"/>
  <field name="id" type="string" required="true"/>
  <field name="_version_" type="long" indexed="false" stored="false"/>
  <uniqueKey>id</uniqueKey>
</schema>`,
};

const solrXml = (connectString: string): string => `<solr>
  <solrcloud>
    <str name="host">127.0.0.1</str>
    <int name="hostPort">\${hostPort}</int>
    <str name="hostContext">solr</str>
    <str name="zkHost">${connectString}</str>
  </solrcloud>
</solr>`;

export class SolrCloud {
  log = '';
  readonly #folder = mkdtempSync(join(tmpdir(), 'tabkeeper-solr-'));
  readonly #child: ChildProcess;
  readonly #ended: Promise<unknown>;

  constructor(connectString: string) {
    const homes = ['1', '2'].map((name) => join(this.#folder, name));
    for (const home of homes) {
      mkdirSync(home);
      writeFileSync(join(home, 'solr.xml'), solrXml(connectString));
    }
    const options = ['-Xmx512m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];
    const program = join(import.meta.dirname, 'Nodes.java');
    const classPath = join(jarFolder(SOLR_POM), '*');
    this.#child = spawn('java', [...options, '-cp', classPath, program, ...homes], {
      cwd: this.#folder,
    });
    this.#ended = new Promise((resolve) => this.#child.once('close', resolve));
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.on('data', (chunk) => (this.log += String(chunk)));
    }
  }

  /** Waits until both nodes have started, and returns their URLs. */
  async started(): Promise<readonly string[]> {
    const urls = (): string[] => this.log.match(/(?<=^Started )http:\S+/gm) ?? [];
    const hasFailed = (): boolean => this.log.includes('Exception in thread "main"');
    await expect
      .poll(() => urls().length === 2 || hasFailed() || this.#child.exitCode !== null, {
        timeout: START_MS,
      })
      .toBe(true);
    expect(urls()).toHaveLength(2);
    return urls();
  }

  /** As in a crash, the nodes do not close their sessions. */
  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#ended;
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

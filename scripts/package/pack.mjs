/** Packs the built package into `dist/tarball`, with npm's description of it in `packed.json`. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { run } from '../setup/programs.mjs';

const FOLDER = 'dist/tarball';

rmSync(FOLDER, { recursive: true, force: true });
mkdirSync(FOLDER, { recursive: true });
const output = run('npm', ['pack', '--ignore-scripts', '--json', '--pack-destination', FOLDER], {});
// npm 12 prints an object by package name, and earlier versions an array.
const [packed] = Object.values(JSON.parse(output));
console.log(
  `${packed.filename}: ${Math.round(packed.size / 1024)} KiB, ${Math.round(packed.unpackedSize / 1024)} KiB unpacked, ${packed.entryCount} files`,
);
writeFileSync(`${FOLDER}/packed.json`, JSON.stringify(packed));

/** Runs a measurement on this checkout and on others in turn, and prints the medians and their ratios. */
import { printTable, quantile, spread } from './table.mjs';

/** `measure` gets a checkout's folder, and returns its figures by name. An older checkout may lack some. */
export async function compareCheckouts({ title, others, runCount }, measure) {
  const checkouts = ['.', ...others];
  const runs = checkouts.map(() => []);
  for (let run = 0; run < runCount; run++) {
    for (const [index, checkout] of checkouts.entries()) runs[index].push(await measure(checkout));
  }
  const rows = Object.keys(runs[0][0]).map((name) => {
    const [own, ...theirs] = runs.map((each) => each.map((figures) => figures[name]));
    const digits = quantile(own, 0.5) < 100 ? 1 : 0;
    const cellsOf = (values) =>
      values.includes(undefined)
        ? ['', '']
        : [spread(values, digits), (quantile(own, 0.5) / quantile(values, 0.5)).toFixed(2)];
    return [name, spread(own, digits), ...theirs.flatMap(cellsOf)];
  });
  console.log();
  printTable([title, 'this checkout', ...others.flatMap((each) => [each, 'ratio'])], rows);
}

export function parseCount(text) {
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`expected a positive integer, not "${text}"`);
  return Number(text);
}

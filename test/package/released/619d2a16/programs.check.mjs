/** Runs this folder's programs, as compiled against the installed package. */

for (const name of ['client', 'ensemble', 'recipes']) {
  const { run } = await import(`../../compiled/released/619d2a16/${name}.js`);
  await run();
}

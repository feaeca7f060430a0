/** Runs this folder's programs, as compiled against the installed package. */

for (const name of ['client', 'ensemble', 'recipes']) {
  const { run } = await import(`../../compiled/released/7500b523/${name}.js`);
  await run();
}

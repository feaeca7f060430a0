/** Runs this folder's programs, as compiled against the installed package. */

for (const name of ['client', 'ensemble', 'recipes']) {
  const { run } = await import(`../../compiled/released/3.1.0/${name}.js`);
  await run();
}

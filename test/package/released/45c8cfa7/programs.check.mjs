/** Runs this folder's programs, as compiled against the installed package. */

for (const name of ['client', 'ensemble', 'recipes']) {
  const { run } = await import(`../../compiled/released/45c8cfa7/${name}.js`);
  await run();
}

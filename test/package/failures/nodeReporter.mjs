/** Prints each test of `node:test` with its error, as JSON. */

export default async function* report(events) {
  const tests = [];
  for await (const { type, data } of events) {
    if ((type !== 'test:pass' && type !== 'test:fail') || data.nesting !== 1) continue;
    const { error } = data.details;
    tests.push({
      title: data.name,
      errors: error ? `${error.message}\n${error.cause?.message}` : '',
    });
  }
  yield JSON.stringify(tests);
}

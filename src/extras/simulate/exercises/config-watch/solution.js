import { retry } from 'tabkeeper/recipes';

// A read that fails sets no watch, so it has to be repeated.
export default async function ({ zk, apply, log }) {
  async function reload() {
    try {
      const read = () => zk.getData('/config', reload);
      const { data } = await retry(read);
      apply(new TextDecoder().decode(data));
    } catch (error) {
      // The session has expired. The next one starts afresh.
      log(`Keeping the old configuration: ${error.message}`);
    }
  }

  await reload();
}

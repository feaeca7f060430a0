// Two clients run this, and keep running after it returns. A client
// whose session expires is started again.
export default async function ({ zk, apply, log }) {
  async function reload() {
    try {
      // A watch fires only once, so each read sets the next one.
      const { data } = await zk.getData('/config', reload);
      apply(new TextDecoder().decode(data));
    } catch (error) {
      log(`Keeping the old configuration: ${error.message}`);
    }
  }

  await reload();
}

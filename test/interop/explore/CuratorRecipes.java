import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;

/** Curator's recipes, unmodified: "counter" can count an increment twice, and "lock" is correct. */
public class CuratorRecipes {
  private static final RetryNTimes RETRY = new RetryNTimes(20, 50);

  public static void main(String[] args) throws Exception {
    try (CuratorFramework admin = connect("ZOOKEEPER_ADMIN_HOSTS");
        CuratorFramework client = connect("ZOOKEEPER_HOSTS")) {
      if (args[0].equals("counter")) counter(admin, client);
      else lock(admin, client);
    }
  }

  private static CuratorFramework connect(String variable) {
    CuratorFramework client = CuratorFrameworkFactory.newClient(System.getenv(variable), RETRY);
    client.start();
    return client;
  }

  private static void counter(CuratorFramework admin, CuratorFramework client) throws Exception {
    DistributedAtomicLong checked = new DistributedAtomicLong(admin, "/counter", RETRY);
    checked.initialize(0L);
    DistributedAtomicLong counter = new DistributedAtomicLong(client, "/counter", RETRY);
    counter.increment();
    counter.increment();
    long value = checked.get().postValue();
    if (value != 2) throw new AssertionError("two increments give " + value);
  }

  private static void lock(CuratorFramework admin, CuratorFramework client) throws Exception {
    admin.create().forPath("/lock");
    InterProcessMutex mutex = new InterProcessMutex(client, "/lock");
    mutex.acquire();
    if (admin.getChildren().forPath("/lock").size() != 1) throw new AssertionError("not one znode");
    mutex.release();
    // Hangs if the client has left a znode behind.
    new InterProcessMutex(admin, "/lock").acquire();
  }
}
